import {
  type Desired,
  isVolumeUnreadable,
  type Observed,
  type TlsSettings,
  type VolumeContents,
} from '../model/cluster.ts';
import { shutOutIn } from '../model/node-status.ts';
import { certificateDays, covers, isLasting } from '../policy.ts';
import { canonicalJson } from '../services/container-spec.ts';
import {
  planKrillFallback,
  planKrillSecrets,
  planKrillTrials,
  planServingTrial,
} from './plan-custom-settings.ts';
import { clusterOf, onlyReplacesKrill, planKrill } from './plan-krill.ts';
import {
  leavingNodes,
  planDrain,
  planLeaving,
  planMembers,
  planPromotions,
  planUnfinishedRemovals,
} from './plan-members.ts';
import { planNode, planSwarm } from './plan-node.ts';
import { planFirstServing, planServing } from './plan-serving.ts';
import { planStorage } from './plan-storage.ts';
import {
  planTlsSwitch,
  planTrust,
  planTrustRevocation,
  withTlsOptions,
} from './plan-storage-tls.ts';
import { replacedNodes, withoutLostNodes } from './replaced-servers.ts';
import type { Plan, Step } from './step.ts';

/**
 * The steps that turn the observed cluster into the desired one: pure, total, deterministic. An
 * empty plan means that both are equal. If the volume is unreadable, the plan ends with the mount.
 */
export function planInit(seen: Observed, wanted: Desired): Plan {
  const desired = withTlsOptions(seen, wanted);
  const observed = withoutLostNodes(seen, desired);
  const first = [
    ...planNode(observed, desired),
    ...replacedNodes(seen, desired).map(
      (node): Step => ({ kind: 'node.replace', node, destructive: true }),
    ),
    ...planReadmission(seen),
    ...planTrust(observed, desired),
    ...planUnfinishedRemovals(observed, desired),
    // GlusterFS takes seconds to start its first volume.
    ...meanwhile('volume.start', planStorage(observed, desired), planSwarm(observed, desired)),
  ];
  if (isVolumeUnreadable(observed)) return { version: 1, steps: first };
  const promotions = planPromotions(observed, desired);
  const krill = planKrill(observed, desired);
  // Not if Krill is started over, because its old directory is moved aside first.
  const place = krill[0]?.kind === 'krill.prepare' ? krill.slice(0, 1) : [];
  const departing = leavingNodes(observed, desired).length > 0;
  const meanwhileKrill = [...planFirstServing(observed, desired), ...(departing ? [] : promotions)];
  const serving = planServing(observed, desired);
  const trials = planKrillTrials(observed, desired);
  const secrets = planKrillSecrets(observed, desired);
  return {
    version: 1,
    steps: [
      ...first,
      ...planServingTrial(observed, desired),
      ...trials.early,
      ...planKrillFallback(observed, desired),
      ...planCluster(observed, desired),
      // At once, because the published settings may need them.
      ...(place.length > 0 ? [] : secrets),
      ...meanwhile(
        'member.await',
        planMembers(observed, desired),
        place.length > 0 ? [...place, ...secrets] : [],
      ),
      ...trials.late,
      // New managers come first, so that the quorum holds while the old ones are demoted.
      ...(departing ? promotions : []),
      ...planDrain(observed, desired),
      ...(onlyReplacesKrill(krill, observed)
        ? [...meanwhileKrill, ...serving, ...krill]
        : [...meanwhile('krill.await', krill.slice(place.length), meanwhileKrill), ...serving]),
      ...planLeaving(observed, desired),
      ...planTrustRevocation(observed, desired),
      ...planTlsSwitch(observed, desired),
    ],
  };
}

/** A new server at the address of a degraded one cannot report its health before it has joined. */
const planReadmission = ({ status, facts }: Observed): readonly Step[] =>
  (shutOutIn(status)?.nodes ?? [])
    .filter((ip) => facts.get(ip)?.cluster === null)
    .map((node) => ({ kind: 'node.readmit', node }));

/**
 * Puts steps before the one that waits, or at the end if no step waits. Joining nodes and a
 * starting Krill need time; steps that do not depend on them are done first.
 */
function meanwhile(
  waiting: Step['kind'],
  steps: readonly Step[],
  others: readonly Step[],
): readonly Step[] {
  const at = steps.findIndex(({ kind }) => kind === waiting);
  return steps.toSpliced(at < 0 ? steps.length : at, 0, ...others);
}

/** The cluster's data on the volume: its sentinel, its settings, its certificate. */
export function planCluster(observed: Observed, desired: Desired): readonly Step[] {
  const { contents } = observed;
  const { settings } = desired;
  const steps: Step[] = [];
  if (contents?.cluster == null) {
    steps.push({ kind: 'cluster.found', cluster: clusterOf(observed, desired) });
  }
  // The certificate comes before the settings. The old mode `own` shows that the certificate is the
  // operator's, and must stay until the cluster's own certificate replaces it.
  steps.push(...planCertificate(observed, desired));
  if (canonicalJson(contents?.settings ?? null) !== canonicalJson(settings)) {
    steps.push({ kind: 'settings.publish', settings });
  }
  return steps;
}

function planCertificate({ contents, nowMs }: Observed, desired: Desired): readonly Step[] {
  const { settings, certificate: given } = desired;
  const certificate = contents?.certificate ?? null;
  if (settings.tls.mode === 'own') {
    const same = given === undefined || certificate?.pem === given.certificate;
    return same ? [] : [{ kind: 'certificate.copy', names: given.names }];
  }
  const names = [...new Set(Object.values(settings.domains))].sort();
  const issue = { kind: 'certificate.issue', names } as const;
  if (settings.tls.mode === 'acme') {
    // Until there is a certificate of the public authority, clients get the present one.
    const serves =
      certificate !== null &&
      names.every((name) => covers(certificate.names, name)) &&
      certificate.notBeforeMs <= nowMs &&
      nowMs < certificate.notAfterMs;
    return [...(serves ? [] : [issue]), ...planAccount(contents, desired, settings.tls)];
  }
  const before = contents?.settings?.tls.mode ?? 'private';
  const ours = certificate !== null && before === 'private';
  const fits = ours && names.every((name) => certificate.names.includes(name));
  const lasts = fits && isLasting(certificate, certificateDays.server, nowMs);
  return lasts ? [] : [issue];
}

function planAccount(
  contents: VolumeContents | null,
  { acmeFiles: given }: Desired,
  { directory }: Extract<TlsSettings, { mode: 'acme' }>,
): readonly Step[] {
  const present = contents?.acmeFiles ?? null;
  const same = present !== null && (!given || canonicalJson(given) === canonicalJson(present));
  return same ? [] : [{ kind: 'acme.prepare', directory }];
}
