/**
 * The plan of `init`: the steps that turn the observed cluster into the desired one. The same plan
 * forms, changes and repairs a cluster. Other files plan the parts, and this one puts them in
 * order:
 * - the infrastructure: agent, GlusterFS volume and Docker Swarm;
 * - the cluster's records on the shared volume (`contents`), from which all agents read;
 * - the nodes that join;
 * - Krill, and "serving": NGINX, rsyncd and krillsync on each node;
 * - the nodes that leave, once nothing depends on them.
 *
 * Invariant: planning is pure and deterministic, and the plan is empty if nothing differs. If a
 * volume exists but cannot be read, the plan ends with its mount, because its records are unknown.
 * The caller then observes and plans again.
 */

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

export function planInit(rawObserved: Observed, rawDesired: Desired): Plan {
  const desired = withTlsOptions(rawObserved, rawDesired);
  const observed = withoutLostNodes(rawObserved, desired);
  const infrastructureSteps = [
    ...planNode(observed, desired),
    ...replacedNodes(rawObserved, desired).map(
      (node): Step => ({ kind: 'node.replace', node, destructive: true }),
    ),
    ...planReadmission(rawObserved),
    ...planTrust(observed, desired),
    ...planUnfinishedRemovals(observed, desired),
    // GlusterFS takes seconds to start its first volume, so the Swarm is created at the same time.
    ...insertBefore('volume.start', planStorage(observed, desired), planSwarm(observed, desired)),
  ];
  if (isVolumeUnreadable(observed)) return { version: 1, steps: infrastructureSteps };
  const promotions = planPromotions(observed, desired);
  const krillSteps = planKrill(observed, desired);
  // Krill's directories are prepared early, while other nodes join. That is possible only if it is
  // Krill's first step: after a failed initialisation, the old data has to be moved aside before.
  const prepareSteps = krillSteps[0]?.kind === 'krill.prepare' ? krillSteps.slice(0, 1) : [];
  const hasLeavingNodes = leavingNodes(observed, desired).length > 0;
  const stepsDuringKrillStart = [
    ...planFirstServing(observed, desired),
    ...(hasLeavingNodes ? [] : promotions),
  ];
  const servingSteps = planServing(observed, desired);
  // A trial tests the operator's custom settings in a throw-away container.
  const trials = planKrillTrials(observed, desired);
  const secretSteps = planKrillSecrets(observed, desired);
  // A working Krill is replaced last, so that it still runs if another service fails to start.
  const serviceSteps = onlyReplacesKrill(krillSteps, observed)
    ? [...stepsDuringKrillStart, ...servingSteps, ...krillSteps]
    : [
        ...insertBefore(
          'krill.await',
          krillSteps.slice(prepareSteps.length),
          stepsDuringKrillStart,
        ),
        ...servingSteps,
      ];
  return {
    version: 1,
    steps: [
      ...infrastructureSteps,
      ...planServingTrial(observed, desired),
      ...trials.early,
      ...planKrillFallback(observed, desired),
      ...planCluster(observed, desired),
      // The settings that were just published may need Krill's secrets. So these follow at once, or
      // as soon as Krill's directories exist.
      ...(prepareSteps.length > 0 ? [] : secretSteps),
      ...insertBefore(
        'member.await',
        planMembers(observed, desired),
        prepareSteps.length > 0 ? [...prepareSteps, ...secretSteps] : [],
      ),
      ...trials.late,
      // New managers come first, so that the quorum holds while the old ones are demoted.
      ...(hasLeavingNodes ? promotions : []),
      ...planDrain(observed, desired),
      ...serviceSteps,
      ...planLeaving(observed, desired),
      ...planTrustRevocation(observed, desired),
      ...planTlsSwitch(observed, desired),
    ],
  };
}

/**
 * The cluster shuts out (isolates) a degraded node until it reports good health. A new server at
 * the same address cannot report before it has joined, so the plan readmits that address.
 */
const planReadmission = ({ status, facts }: Observed): readonly Step[] =>
  (shutOutIn(status)?.nodes ?? [])
    .filter((ip) => facts.get(ip)?.cluster === null)
    .map((node) => ({ kind: 'node.readmit', node }));

/**
 * Inserts `extraSteps` before the first step of a slow kind, or at the end if there is none. So
 * independent work is done while nodes join or Krill starts.
 */
function insertBefore(
  slowKind: Step['kind'],
  steps: readonly Step[],
  extraSteps: readonly Step[],
): readonly Step[] {
  const index = steps.findIndex(({ kind }) => kind === slowKind);
  return steps.toSpliced(index < 0 ? steps.length : index, 0, ...extraSteps);
}

/** Plans the cluster's records on the volume: its id, its TLS certificate and its settings. */
export function planCluster(observed: Observed, desired: Desired): readonly Step[] {
  const { contents } = observed;
  const { settings } = desired;
  const steps: Step[] = [];
  if (contents?.cluster == null) {
    steps.push({ kind: 'cluster.found', cluster: clusterOf(observed, desired) });
  }
  // The certificate comes first. Only the stored `tls.mode` shows where the stored certificate is
  // from. If a run changed the mode and then crashed, the next one would keep the old certificate.
  steps.push(...planCertificate(observed, desired));
  if (canonicalJson(contents?.settings ?? null) !== canonicalJson(settings)) {
    steps.push({ kind: 'settings.publish', settings });
  }
  return steps;
}

/**
 * The certificate is the operator's (`own`), from ACME, or from the cluster's TLS CA (`private`).
 */
function planCertificate({ contents, nowMs }: Observed, desired: Desired): readonly Step[] {
  const { settings, certificate: operatorCertificate } = desired;
  const certificate = contents?.certificate ?? null;
  if (settings.tls.mode === 'own') {
    const isUnchanged =
      operatorCertificate === undefined || certificate?.pem === operatorCertificate.certificate;
    return isUnchanged ? [] : [{ kind: 'certificate.copy', names: operatorCertificate.names }];
  }
  const names = [...new Set(Object.values(settings.domains))].sort();
  const issueStep = { kind: 'certificate.issue', names } as const;
  if (settings.tls.mode === 'acme') {
    // The ACME order comes later. Until then, any valid certificate will do, or a self-issued one.
    const isUsable =
      certificate !== null &&
      names.every((name) => covers(certificate.names, name)) &&
      certificate.notBeforeMs <= nowMs &&
      nowMs < certificate.notAfterMs;
    return [...(isUsable ? [] : [issueStep]), ...planAcmeAccount(contents, desired, settings.tls)];
  }
  const storedMode = contents?.settings?.tls.mode ?? 'private';
  const isFromClusterCa = certificate !== null && storedMode === 'private';
  const coversNames = isFromClusterCa && names.every((name) => certificate.names.includes(name));
  const canStay = coversNames && isLasting(certificate, certificateDays.server, nowMs);
  return canStay ? [] : [issueStep];
}

function planAcmeAccount(
  contents: VolumeContents | null,
  { acmeFiles: configuredFiles }: Desired,
  { directory }: Extract<TlsSettings, { mode: 'acme' }>,
): readonly Step[] {
  const storedFiles = contents?.acmeFiles ?? null;
  const isUnchanged =
    storedFiles !== null &&
    (!configuredFiles || canonicalJson(configuredFiles) === canonicalJson(storedFiles));
  return isUnchanged ? [] : [{ kind: 'acme.prepare', directory }];
}
