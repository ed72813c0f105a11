import { minuteMs } from '@krillmanager/core';
import { type NodeView, selfOf } from './node-view.ts';

const heavyWork = ['images', 'backup'] as const;
/** After a boot of all nodes, Krill reissues its manifests, and again five minutes later. */
const quietMs = 7 * minuteMs;

/** This node's index in the list of nodes. */
function placeOf(view: NodeView): number {
  const self = selfOf(view);
  return self === null ? 0 : (view.localState.settings?.nodes.indexOf(self) ?? 0);
}

/**
 * The time from an agent's start until it first does this work. Agents start together after a power
 * cut, and each write of Krill waits for the busiest node. So each node and kind of work gets its own minute.
 */
export function staggeredStartMs(work: (typeof heavyWork)[number], view: NodeView): number {
  return quietMs + (placeOf(view) * heavyWork.length + heavyWork.indexOf(work)) * minuteMs;
}

/** The same for a probe, which is short and must begin soon. The later ones keep these distances. */
export const staggeredProbeMs = (view: NodeView): number => minuteMs + placeOf(view) * 20_000;
