import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import { ipOfHost } from '../model/ip.ts';
import { finding, UserError } from '../model/user-error.ts';
import type { Brick } from '../ports/storage-pool.ts';
import {
  diffBricks,
  isOffline,
  isRepairable,
  isSameBrick,
  stoppedBricks,
  wantedBricks,
} from './bricks.ts';
import { countRemainingManagers, leavingNodes } from './plan-members.ts';

/** Whether the quorums and the volume's copies survive the removal. */
export function checkRemoval(observed: Observed, desired: Desired): readonly UserError[] {
  const few = checkQuorum(observed, desired);
  const managers = checkManagers(observed, desired);
  // If too few nodes or copies answer, that error already covers the stopped copies.
  return [
    ...few,
    ...managers,
    ...(few.length > 0 ? [] : checkCopies(observed, desired)),
    ...checkCastingVote(observed, desired),
  ];
}

/** Of two nodes, one decides alone. It must be the same in the Swarm and among the copies. */
function checkCastingVote(observed: Observed, desired: Desired): UserError[] {
  const { self, nodes } = desired;
  if (nodes.length !== 2 || observed.volume === null || isVolumeUnreadable(observed)) return [];
  if (leavingNodes(observed, desired).length === 0) return [];
  const { kept, added } = diffBricks(observed.volume, observed, desired);
  const [first] = [...kept, ...added];
  const ip = first === undefined ? null : ipOfHost(first.host);
  if (ip === null || ip === self) return [];
  const hint = 'run the command there: the server on which it runs becomes the manager';
  const what = `the only manager of two nodes must be ${ip}, which has the first brick`;
  return finding(what, { hint });
}

/** After a removal, more than half of the nodes and of the copies must be up. */
function checkQuorum(observed: Observed, desired: Desired): UserError[] {
  const leaving = leavingNodes(observed, desired);
  const { nodes } = desired;
  const copies = wantedBricks(observed, desired);
  const dropping = observed.volume?.bricks.some(
    (brick) => !copies.some((b) => isSameBrick(b, brick)),
  );
  if (leaving.length === 0 && dropping !== true) return [];
  const left = [
    ['nodes', nodes.length, nodes.filter((ip) => observed.facts.has(ip)).length],
    ['bricks', copies.length, copies.filter((b) => answers(observed, b)).length],
  ] as const;
  const without = leaving.length > 0 ? `without ${leaving.join(', ')}` : 'with fewer replicas';
  return left.flatMap(([what, all, answering]) => {
    if (answering * 2 > all) return [];
    if (what === 'bricks' && observed.volume?.status === 'started' && observed.online === null) {
      const hint = 'it may be busy: run the command again, or see "gluster volume status"';
      return finding('glusterd does not say which bricks run', { hint });
    }
    const few = `${without} only ${answering} of ${all} ${what} would answer, which is no majority`;
    return finding(few, { hint: startThem });
  });
}

/** More than half of the remaining managers must answer. Those that are down are demoted first. */
function checkManagers(observed: Observed, desired: Desired): UserError[] {
  const left = countRemainingManagers(observed, desired);
  if (left === null || left.answering * 2 > left.all) return [];
  return finding(
    `only ${left.answering} of the ${left.all} remaining Swarm managers would answer, which is no majority`,
    { hint: startThem },
  );
}

const startThem = 'start the servers that are down, or remove those from the list instead';

/** glusterd reports whether an existing copy runs. For a new copy, its node must answer. */
function answers({ facts, online, volume }: Observed, brick: Brick): boolean {
  const isThere = volume?.status === 'started' && volume.bricks.some((b) => isSameBrick(b, brick));
  if (isThere) return online?.some((b) => isSameBrick(b, brick)) ?? false;
  const ip = ipOfHost(brick.host);
  return ip !== null && facts.has(ip);
}

/**
 * A move waits until all copies are healed. That never happens while one of them is down. A copy
 * that replaces a lost one does not wait.
 */
function checkCopies(observed: Observed, desired: Desired): UserError[] {
  if (observed.volume === null || isVolumeUnreadable(observed)) return [];
  const { kept, added, lost, spare } = diffBricks(observed.volume, observed, desired);
  const moves = added.length > lost.length || spare.length > 0;
  const mended = stoppedBricks(observed).filter(isRepairable);
  const hint = 'start that server or its glusterd, or remove it from the list too';
  const nameOf = ({ host }: Brick): string => ipOfHost(host) ?? host;
  return [
    ...(moves ? kept : [])
      .filter((brick) => isOffline(observed, brick))
      .filter((brick) => !mended.some((copy) => isSameBrick(copy.brick, brick)))
      .map((brick) => `the brick on ${nameOf(brick)} does not run, so no brick can be moved`),
    ...added
      .filter((brick) => !answers(observed, brick))
      .map((brick) => `${nameOf(brick)} does not answer, but a brick is to be created there`),
  ].map((message) => new UserError(message, { hint }));
}
