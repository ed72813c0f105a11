/**
 * Plans the steps for Krill, which runs as a Swarm service with one replica. Its data is on the
 * shared volume, whose records are in `observed.contents`.
 *
 * Terms:
 * - Supervisor: our program that starts Krill in its container. It reports a refusal if it will not.
 * - Initialisation: Krill's first start, which creates its keys and CAs.
 * - Permit: a file that allows the supervisor one initialisation.
 * - Prepared: Krill's directories, admin token and TLS certificate exist on the volume.
 *
 * Invariant: a permit is planned only if Krill was never initialised, or together with the
 * confirmed step that starts a failed initialisation over.
 */

import {
  type ClusterRecord,
  hasComponent,
  type KrillRefusal,
  krillSpec,
  specHash,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed, VolumeContents } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';

/** The record on the volume, or that of a new cluster. */
export const clusterOf = ({ contents }: Observed, { newClusterId }: Desired): ClusterRecord =>
  contents?.cluster ?? { id: newClusterId, epoch: 1 };

const refusals = ({ status }: Observed): readonly KrillRefusal[] =>
  [...status.values()].flatMap(({ krillRefusal }) => krillRefusal ?? []);

/** Whether a supervisor refuses Krill for good. If Krill runs, such a report is outdated. */
function isRefused(observed: Observed): boolean {
  const isKrillRunning = [...observed.status.values()].some((status) =>
    hasComponent(status, 'krill'),
  );
  if (isKrillRunning) return false;
  return refusals(observed).some(({ waits: isTemporary }) => !isTemporary);
}

/** An initialisation has begun, and a supervisor reports that it has to be started over. */
export const hasKrillInitFailed = (observed: Observed): boolean =>
  observed.contents?.krill.state === 'initialising' &&
  refusals(observed).some(({ startOver }) => startOver);

/** Whether these steps just give a running Krill a new service specification. */
export const onlyReplacesKrill = (steps: readonly Step[], { services }: Observed): boolean =>
  steps[0]?.kind === 'service.apply' && services.find(isKrill)?.running === 1;

const absentKrill = { state: 'absent', permit: false, prepared: false, token: null } as const;

const isKrill = ({ name }: { readonly name: string }): boolean => name === 'krill';

const planServiceRemoval = ({ services }: Observed): readonly Step[] =>
  services.some(isKrill) ? [{ kind: 'service.remove', name: 'krill' }] : [];

/** The steps for Krill in `init`, which starts a failed initialisation over. */
export function planKrill(observed: Observed, desired: Desired): readonly Step[] {
  const { contents, services } = observed;
  if (contents === null || desired.settings.stopped || !hasKrillInitFailed(observed)) {
    return planKrillService(observed, desired);
  }
  const krill = { ...absentKrill, token: contents.krill.token };
  const stateAfterReset: Observed = {
    ...observed,
    contents: { ...contents, krill },
    services: services.filter((service) => !isKrill(service)),
  };
  return [
    ...planServiceRemoval(observed),
    { kind: 'krill.startOver', destructive: true },
    ...planKrillService(stateAfterReset, desired),
  ];
}

/** The admin token is written if it is missing, or differs from the configured one. */
function needsToken(
  { prepared: isPrepared, token: storedToken }: VolumeContents['krill'],
  configuredToken: Desired['adminToken'],
): boolean {
  // If Krill is not prepared yet, `krill.prepare` creates the missing token.
  if (storedToken === null) return isPrepared;
  return configuredToken !== undefined && configuredToken.reveal() !== storedToken.reveal();
}

/** Prepares Krill, and starts, updates or stops its service. It never discards Krill's data. */
export function planKrillService(observed: Observed, desired: Desired): readonly Step[] {
  const { release, settings, adminToken } = desired;
  const krill = observed.contents?.krill ?? absentKrill;
  const tokenSteps: readonly Step[] = needsToken(krill, adminToken)
    ? [{ kind: 'krill.token' }]
    : [];
  const cluster = clusterOf(observed, desired);
  const prepareSteps: readonly Step[] = krill.prepared ? [] : [{ kind: 'krill.prepare', cluster }];
  // A stopped Krill is still prepared, so that a backup can be restored into a new cluster. It also
  // gets its new token, so that it does not start again with a revoked one.
  if (settings.stopped) return [...planServiceRemoval(observed), ...prepareSteps, ...tokenSteps];
  const service = observed.services.find(isKrill);
  const spec = krillSpec(release, cluster.id, settings);
  const steps: Step[] = [...prepareSteps, ...tokenSteps];
  if (krill.state === 'absent' && !krill.permit) steps.push({ kind: 'krill.permit' });
  if (service?.specHash !== specHash(spec))
    steps.push({ kind: 'service.apply', spec, ...(service && { isRestart: true }) });
  const isHealthy = krill.state === 'initialised' && service?.running === 1 && !isRefused(observed);
  // `hasFormerKrill`: the previous settings are kept as a fallback, until `krill.await` succeeds.
  if (!isHealthy || steps.length > 0 || observed.contents?.hasFormerKrill) {
    steps.push({ kind: 'krill.await', mode: settings.krill.mode });
  }
  return steps;
}
