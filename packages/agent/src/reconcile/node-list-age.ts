import type { NodeStatus } from '@krillmanager/core';
import type { View } from './view.ts';

/**
 * The age of this node's list of nodes. Another node that cannot see the volume needs it to decide
 * whether it is still a member. Absent if the volume did not confirm the list at the last look.
 */
export function nodeListAge(
  { memory, volume }: Pick<View, 'memory' | 'volume'>,
  nowMs: number,
): Pick<NodeStatus, 'nodesReadAgoMs'> {
  const [read, told] = [volume?.settings?.nodes, memory.settings?.nodes];
  if (volume === null || read === undefined || read.join() !== told?.join()) return {};
  const nodesReadAgoMs = nowMs - volume.readAtMs;
  // If the clock was set back meanwhile, an old answer looks recent.
  return nodesReadAgoMs < 0 ? {} : { nodesReadAgoMs };
}
