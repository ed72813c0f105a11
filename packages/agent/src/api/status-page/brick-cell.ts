import { brickHealth, type NodeStatus, type ReplicaState } from '@krillmanager/core';

/**
 * The status page's "Volume" cell for a node; `copy` is how its brick compares with the others. The manual tells the
 * operator to run `recover` on a "complete brick", so exactly the bricks that are fit for that get this label.
 */
export function brickCell(
  { storage, brick }: NodeStatus,
  copy: ReplicaState | null,
  isArbiter: boolean,
) {
  const name = isArbiter ? 'arbiter' : 'brick';
  const completeName = isArbiter ? 'arbiter, no data' : 'complete brick';
  const cells = {
    ok: { text: completeName, tone: 'ok' },
    healing: { text: `${name} is healing`, tone: 'note' },
    down: { text: `${name} is down`, tone: 'bad' },
    rejected: { text: 'rejected', tone: 'bad' },
    absent: { text: brick ? 'not checked yet' : 'none yet', tone: 'note' },
    client: { text: 'mounted, no brick', tone: 'ok' },
  } as const;
  const health = brickHealth({ storage, copy });
  if (health !== 'ok' && health !== 'healing') return cells[health];
  if (copy === 'incomplete') return cells.healing;
  // Too few other bricks answer to tell whether it lacks their latest changes.
  if (copy === 'unknown' && brick?.complete)
    return { text: `${completeName}, not compared`, tone: 'note' } as const;
  return cells[health];
}
