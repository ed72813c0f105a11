/**
 * Plans `drain` and `undrain`. The settings on the shared volume list the drained nodes. Each agent
 * reads them, and reports in its `status` whether its node is drained. `undrain`
 * also readmits a node that the cluster has shut out (isolated as degraded).
 *
 * Invariant: only the given node is drained, readmitted or relabelled.
 */

import { type Ip, isShutOut, shutOutIn } from '@krillmanager/core';
import { planKrillEvacuation, planLabels } from '../plans/plan-members.ts';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import type { Plan, Step } from '../steps/step.ts';
import { planSettings } from './command-scope-services.ts';

export function planDrainChange(observed: Observed, desired: Desired, node: Ip): Plan {
  // Without its agent, nothing would report that the node is still degraded.
  const mayReadmit = !shouldBeDrained(node, desired) && observed.status.has(node);
  // A shut-out isolates a whole node, its brick, or a link between two nodes. Readmission applies
  // to all three kinds. `isShutOut` means only the first: that node cannot read the new settings.
  const needsReadmission = mayReadmit && shutOutIn(observed.status)?.nodes.includes(node);
  const staysShutOut = !mayReadmit && isShutOut(node, observed.status);
  return {
    version: 1,
    steps: [
      ...planSettings(observed, desired),
      ...(needsReadmission ? [{ kind: 'node.readmit', node } as const] : []),
      ...(staysShutOut ? [] : planDrainWait(observed, desired, node)),
      ...planKrillPlacement(observed, desired, node),
    ],
  };
}

const shouldBeDrained = (node: Ip, { settings }: Desired): boolean =>
  settings.drained?.includes(node) === true;

function planDrainWait(observed: Observed, desired: Desired, node: Ip): readonly Step[] {
  const status = observed.status.get(node);
  // A node that is off is not waited for. It reads the settings when it is back.
  if (status === undefined) return [];
  const isDrained = status.drained ?? false;
  if (isDrained === shouldBeDrained(node, desired)) return [];
  return [{ kind: isDrained ? 'node.undrain' : 'node.drain', node }];
}

/** A Swarm label decides whether Krill may run on a node. */
function planKrillPlacement(observed: Observed, desired: Desired, node: Ip): readonly Step[] {
  const steps = shouldBeDrained(node, desired)
    ? planKrillEvacuation(observed, desired)
    : planLabels(observed, desired);
  return steps.filter((step) => 'node' in step && step.node === node);
}
