import type { NodeStatus } from '@krillmanager/core';
import type { View } from './view.ts';

/**
 * How long ago the shared volume confirmed this node's cached list of nodes. A peer that cannot
 * read the volume uses this age to decide whether the list proves its removal. The result is empty
 * if the last observation did not confirm the list.
 */
export function nodeListAge(
  { localState, volume }: Pick<View, 'localState' | 'volume'>,
  nowMs: number,
): Pick<NodeStatus, 'nodesReadAgoMs'> {
  const nodesOnVolume = volume?.settings?.nodes;
  const cachedNodes = localState.settings?.nodes;
  const isConfirmed = nodesOnVolume !== undefined && nodesOnVolume.join() === cachedNodes?.join();
  if (volume === null || !isConfirmed) return {};
  const nodesReadAgoMs = nowMs - volume.readAtMs;
  // A negative age means that the clock was set back, so the real age is unknown.
  return nodesReadAgoMs < 0 ? {} : { nodesReadAgoMs };
}
