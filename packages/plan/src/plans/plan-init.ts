/**
 * The plan of `init`: the steps that turn the observed cluster into the desired one. The same plan forms, changes and
 * repairs a cluster. Other files plan the parts, and this one puts them in order:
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

import { shutOutIn } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, leavingNodes, type Observed } from '../state/observed.ts';
import { replacedNodes, withoutLostNodes } from '../state/replaced-servers.ts';
import type { Plan, Step } from '../steps/step.ts';
import { planCluster } from './plan-cluster.ts';
import {
  planKrillFallback,
  planKrillSecrets,
  planKrillTrials,
  planServingTrial,
} from './plan-custom-settings.ts';
import { onlyReplacesKrill, planKrill } from './plan-krill.ts';
import { planLeaving, planUnfinishedRemovals } from './plan-leaving.ts';
import { planRevocations } from './plan-logins.ts';
import { planHandover, planMembers, planPromotions } from './plan-members.ts';
import { planNode, planSwarm } from './plan-node.ts';
import { type IsUnavailable, planFirstServing, planServing } from './plan-serving.ts';
import { planStorage } from './plan-storage.ts';
import { planTlsSwitch, withTlsOptions } from './plan-storage-tls.ts';
import { planTrust, planTrustRevocation } from './plan-storage-tls-trust.ts';

export function planInit(rawObserved: Observed, rawDesired: Desired): Plan {
  // "TLS" and "trust" in this plan concern the connections between the GlusterFS daemons.
  const desired = withTlsOptions(rawObserved, rawDesired);
  // A new server at the address of a lost node joins like any other, so that node is hidden.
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
  // If nodes leave, the promotions are part of the handover. Otherwise Krill starts meanwhile.
  const promotesFirst = leavingNodes(observed, desired).length > 0;
  const promotions = planPromotions(observed, desired);
  // A trial tests the operator's custom settings in a throw-away container.
  const trials = planKrillTrials(observed, desired);
  return {
    version: 1,
    steps: [
      ...infrastructureSteps,
      ...planServingTrial(observed, desired),
      ...trials.onMembers,
      // Krill's working settings are saved as a fallback before `planCluster` overwrites them.
      ...planKrillFallback(observed, desired),
      ...planRevocations(observed, desired),
      ...planCluster(observed, desired),
      ...planMembersAndKrillFiles(observed, desired),
      ...trials.onNewNodes,
      ...planHandover(observed, desired, promotesFirst ? promotions : []),
      ...planServiceStart(observed, desired, promotesFirst ? [] : promotions),
      ...planLeaving(observed, desired),
      ...planTrustRevocation(observed, desired),
      ...planTlsSwitch(observed, desired),
    ],
  };
}

/**
 * Krill's directories are prepared while nodes join. Its secrets are written as soon as those
 * directories exist, because the settings that were just published may need them.
 */
function planMembersAndKrillFiles(observed: Observed, desired: Desired): readonly Step[] {
  const memberSteps = planMembers(observed, desired);
  const secretSteps = planKrillSecrets(observed, desired);
  const [firstKrillStep] = planKrill(observed, desired);
  // After a failed initialisation, an earlier step must clear Krill's old data. So `krill.prepare`
  // runs during the join only if it is Krill's first step.
  return firstKrillStep?.kind === 'krill.prepare'
    ? insertBefore('member.await', memberSteps, [firstKrillStep, ...secretSteps])
    : [...secretSteps, ...memberSteps];
}

/** Starts or updates Krill and serving. Work that does not need Krill is done while it starts. */
function planServiceStart(
  observed: Observed,
  desired: Desired,
  promotions: readonly Step[],
): readonly Step[] {
  const krillSteps = planKrill(observed, desired);
  const independentSteps = [...planFirstServing(observed, desired), ...promotions];
  const isAgentSilent: IsUnavailable = ({ facts, status }, ip) => !facts.has(ip) && !status.has(ip);
  const servingSteps = planServing(observed, desired, isAgentSilent);
  // A working Krill is replaced last, so that it still runs if another service fails to start.
  if (onlyReplacesKrill(krillSteps, observed))
    return [...independentSteps, ...servingSteps, ...krillSteps];
  const isPreparedDuringJoin = krillSteps[0]?.kind === 'krill.prepare';
  const startSteps = isPreparedDuringJoin ? krillSteps.slice(1) : krillSteps;
  return [...insertBefore('krill.await', startSteps, independentSteps), ...servingSteps];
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
