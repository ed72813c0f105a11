/**
 * Decides which servers hold the bricks of the GlusterFS volume, and repairs bricks that have stopped.
 *
 * Terms:
 * - Brick: the directory with one server's replica of the volume.
 * - Arbiter: a brick that votes, but stores no file contents. It is always the last brick.
 * - Member: a node that has joined the cluster, and so has a record on the volume (`contents`).
 * - Heal: GlusterFS copies to a brick what it lacks.
 * - Reset: an empty directory is declared a new brick, so that it is healed from the others.
 *
 * Invariant: a wanted brick whose directory is empty is never restarted without a reset. GlusterFS
 * would take it for a complete replica.
 */

import {
  type Brick,
  hostName,
  type Ip,
  ipOfHost,
  isMember as isConnectedPeer,
  type NodeFacts,
  type VolumeState,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { includesBrick, isArbiter } from '../state/layout.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';
import { isReinstalledPeer } from '../state/replaced-servers.ts';
import type { Step } from '../steps/step.ts';

/** Chooses the bricks. It prefers existing ones and the arbiter, then nodes whose agent answers. */
export function wantedBricks(
  { volume: currentVolume, facts }: Observed,
  { nodes, volume: desiredVolume }: Desired,
): readonly Brick[] {
  // All bricks have the same path.
  const path = desiredVolume.bricks[0]?.path ?? '';
  const brickOn = (ip: Ip): Brick => ({ host: hostName(ip), path });
  const exists = (brick: Brick): boolean => includesBrick(currentVolume?.bricks ?? [], brick);
  // A lost arbiter is replaced by the one that the configuration names now.
  const keepsArbiter =
    currentVolume !== null && nodes.some((ip) => isArbiter(currentVolume, brickOn(ip)));
  const isNewArbiter = (ip: Ip): boolean => !keepsArbiter && isArbiter(desiredVolume, brickOn(ip));
  // `facts` has an entry for each node whose agent answers.
  const rank = (ip: Ip): number => {
    if (exists(brickOn(ip)) || isNewArbiter(ip)) return 0;
    return facts.has(ip) ? 1 : 2;
  };
  const rankedNodes = nodes.toSorted((a, b) => rank(a) - rank(b));
  return rankedNodes.slice(0, desiredVolume.replica).map(brickOn);
}

/** Whether glusterd reports the brick as down. False if glusterd does not answer. */
export const isOffline = ({ online }: Observed, brick: Brick): boolean =>
  online !== null && !includesBrick(online, brick);

/**
 * Compares the volume's bricks with the wanted ones. A brick that is no longer wanted is `lost` if
 * it is offline, and `surplus` if it still runs.
 */
export function diffBricks(volume: VolumeState, observed: Observed, desired: Desired) {
  const targetBricks = wantedBricks(observed, desired);
  const isWanted = (brick: Brick): boolean => includesBrick(targetBricks, brick);
  const unwantedBricks = volume.bricks.filter((brick) => !isWanted(brick));
  return {
    kept: volume.bricks.filter(isWanted),
    added: targetBricks.filter((brick) => !includesBrick(volume.bricks, brick)),
    lost: unwantedBricks.filter((brick) => isOffline(observed, brick)),
    surplus: unwantedBricks.filter((brick) => !isOffline(observed, brick)),
  };
}

/** Pairs each lost brick with a new one that takes its place, as far as there are new ones. */
export const replacements = ({ added, lost }: Pick<BrickDiff, 'added' | 'lost'>) =>
  lost.flatMap((lostBrick, index) => {
    const brick = added[index];
    return brick === undefined ? [] : [{ lost: lostBrick, brick }];
  });

type BrickDiff = ReturnType<typeof diffBricks>;

/** A brick that does not run although its server is up. */
export interface StoppedBrick {
  readonly brick: Brick;
  /** `used` means that it still contains the brick. Null if the server's agent does not answer. */
  readonly directoryState: NodeFacts['brick'] | null;
}

export function stoppedBricks(observed: Observed): readonly StoppedBrick[] {
  const { self, volume, facts, peers } = observed;
  return (volume?.bricks ?? []).flatMap((brick) => {
    const ip = ipOfHost(brick.host);
    if (ip === null || !isOffline(observed, brick)) return [];
    const isServerUp = ip === self || isConnectedPeer(peers, ip) || isReinstalledPeer(observed, ip);
    return isServerUp ? [{ brick, directoryState: facts.get(ip)?.brick ?? null }] : [];
  });
}

/** The disk was replaced, or the directory removed. */
const isEmpty = ({ directoryState }: StoppedBrick): boolean =>
  directoryState === 'absent' || directoryState === 'empty';

/** The directory still contains the brick, so a restart is enough. */
const isIntact = ({ directoryState }: StoppedBrick): boolean => directoryState === 'used';

export const isRepairable = (brick: StoppedBrick): boolean => isEmpty(brick) || isIntact(brick);

/** Resets the stopped bricks that are empty, and restarts those that are intact. */
export function planBrickRepair(observed: Observed, desired: Desired): readonly Step[] {
  if (observed.volume === null) return [];
  const volume = observed.volume.name;
  // An unreadable volume cannot heal a brick, and may need even its unwanted bricks for a quorum.
  if (isVolumeUnreadable(observed)) return planRestart(volume, stoppedBricks(observed));
  const { kept: keptBricks } = diffBricks(observed.volume, observed, desired);
  const stoppedKeptBricks = stoppedAmong(keptBricks, observed);
  const nonEmptyBricks = stoppedKeptBricks.filter((brick) => !isEmpty(brick));
  return [
    ...stoppedKeptBricks.filter(isEmpty).map(({ brick }) => resetStep(volume, brick, observed)),
    ...planRestart(volume, nonEmptyBricks),
    ...planHealAfterReset(volume, keptBricks, observed),
  ];
}

const stoppedAmong = (bricks: readonly Brick[], observed: Observed): readonly StoppedBrick[] =>
  stoppedBricks(observed).filter(({ brick }) => includesBrick(bricks, brick));

const isOnMember = ({ host }: Brick, { contents }: Observed): boolean =>
  [...(contents?.members.keys() ?? [])].map(hostName).includes(host);

/** A member's old disk may be just unmounted, so the operator has to confirm its reset. */
function resetStep(volume: string, brick: Brick, observed: Observed): Step {
  const step = { kind: 'volume.resetBrick', volume, brick } as const;
  return isOnMember(brick, observed) ? { ...step, destructive: true } : step;
}

/**
 * Waits for the heal of a member's brick, so that the operator does not replace the next disk too
 * early. That wait needs all bricks to run. The brick of a new server heals in the background.
 */
function planHealAfterReset(
  volume: string,
  keptBricks: readonly Brick[],
  observed: Observed,
): readonly Step[] {
  const stoppedKeptBricks = stoppedAmong(keptBricks, observed);
  const resetsMember = stoppedKeptBricks
    .filter(isEmpty)
    .some(({ brick }) => isOnMember(brick, observed));
  const offlineCount = keptBricks.filter((brick) => isOffline(observed, brick)).length;
  const willAllRun = stoppedKeptBricks.filter(isRepairable).length === offlineCount;
  if (!resetsMember || !willAllRun) return [];
  const nodes = [...observed.facts.keys()];
  return [{ kind: 'volume.heal', volume, bricks: keptBricks.length, nodes }];
}

/** GlusterFS can only start all stopped bricks at once, so all of them must be intact. */
function planRestart(volume: string, candidates: readonly StoppedBrick[]): readonly Step[] {
  const canRestart = candidates.length > 0 && candidates.every(isIntact);
  const bricks = candidates.map(({ brick }) => brick);
  return canRestart ? [{ kind: 'volume.restartBricks', volume, bricks }] : [];
}
