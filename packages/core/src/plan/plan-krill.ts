import type { ClusterRecord, Desired, Observed, VolumeContents } from '../model/cluster.ts';
import { hasPart, type KrillRefusal } from '../model/node-status.ts';
import { specHash } from '../services/container-spec.ts';
import { krillSpec } from '../services/krill.ts';
import type { Step } from './step.ts';

/** The record on the volume, or that of a new cluster. */
export const clusterOf = ({ contents }: Observed, { newClusterId }: Desired): ClusterRecord =>
  contents?.cluster ?? { id: newClusterId, epoch: 1 };

const refusals = ({ status }: Observed): readonly KrillRefusal[] =>
  [...status.values()].flatMap(({ krillRefusal }) => krillRefusal ?? []);

/** If Krill answers, an earlier refusal on another node is outdated. */
const isRefused = (observed: Observed): boolean =>
  refusals(observed).some(({ waits }) => !waits) &&
  ![...observed.status.values()].some((status) => hasPart(status, 'krill'));

/** The initialisation of Krill died. While it still runs, no supervisor refuses it. */
export const hasKrillInitFailed = (observed: Observed): boolean =>
  observed.contents?.krill.state === 'initialising' &&
  refusals(observed).some(({ startOver }) => startOver);

/**
 * Krill works, and another specification replaces it. This is done last, so that a fault of the
 * other services is found while Krill still runs.
 */
export const onlyReplacesKrill = (steps: readonly Step[], { services }: Observed): boolean =>
  steps[0]?.kind === 'service.apply' && services.find(isKrill)?.running === 1;

const untouched = { state: 'absent', permit: false, prepared: false, token: null } as const;

const isKrill = ({ name }: { readonly name: string }): boolean => name === 'krill';

const removal = ({ services }: Observed): readonly Step[] =>
  services.some(isKrill) ? [{ kind: 'service.remove', name: 'krill' }] : [];

/** The steps for Krill in `init`. An initialisation that died is started over. */
export function planKrill(observed: Observed, desired: Desired): readonly Step[] {
  const { contents, services } = observed;
  if (contents === null || desired.settings.stopped || !hasKrillInitFailed(observed)) {
    return planKrillService(observed, desired);
  }
  const krill = { ...untouched, token: contents.krill.token };
  const anew: Observed = {
    ...observed,
    contents: { ...contents, krill },
    services: services.filter((service) => !isKrill(service)),
  };
  return [
    ...removal(observed),
    { kind: 'krill.startOver', destructive: true },
    ...planKrillService(anew, desired),
  ];
}

/** The token is created with Krill's directories, so it is not missing before these exist. */
const needsToken = (
  { prepared, token }: VolumeContents['krill'],
  wanted: Desired['adminToken'],
): boolean =>
  token === null ? prepared : wanted !== undefined && wanted.reveal() !== token.reveal();

/** The steps for the one Krill: its directories, its one initialisation, its service. */
export function planKrillService(observed: Observed, desired: Desired): readonly Step[] {
  const { release, settings, adminToken } = desired;
  const found = observed.contents?.krill ?? untouched;
  const token: readonly Step[] = needsToken(found, adminToken) ? [{ kind: 'krill.token' }] : [];
  const cluster = clusterOf(observed, desired);
  const place: readonly Step[] = found.prepared ? [] : [{ kind: 'krill.prepare', cluster }];
  // A stopped Krill gets its new token too. It must not start again with a revoked one. And a new
  // cluster that is stopped can take restored data.
  if (settings.stopped) return [...removal(observed), ...place, ...token];
  const service = observed.services.find(isKrill);
  const spec = krillSpec(release, cluster.id, settings);
  const steps: Step[] = [...place, ...token];
  if (found.state === 'absent' && !found.permit) steps.push({ kind: 'krill.permit' });
  if (service?.specHash !== specHash(spec)) steps.push({ kind: 'service.apply', spec });
  const well = found.state === 'initialised' && service?.running === 1 && !isRefused(observed);
  if (!well || steps.length > 0 || observed.contents?.hasFormerKrill) {
    steps.push({ kind: 'krill.await', mode: settings.krill.mode });
  }
  return steps;
}
