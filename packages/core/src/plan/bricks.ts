import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import { hostName, type Ip, ipOfHost } from '../model/ip.ts';
import type { NodeFacts } from '../model/node-facts.ts';
import { type Brick, formatBrick, isMember, type VolumeState } from '../ports/storage-pool.ts';
import { isReinstalledPeer } from './replaced-servers.ts';
import type { Step } from './step.ts';

/** A brick stays as long as its node stays. Nodes that answer get new bricks first. */
export function wantedBricks(
  { volume: found, facts }: Observed,
  { nodes, volume }: Desired,
): readonly Brick[] {
  const path = volume.bricks[0]?.path ?? '';
  const brickOn = (ip: Ip): Brick => ({ host: hostName(ip), path });
  const has = (brick: Brick): boolean => found?.bricks.some((b) => isSameBrick(b, brick)) ?? false;
  // A lost arbiter is replaced by the one that the configuration names now.
  const hasArbiter = found !== null && nodes.some((ip) => isArbiter(found, brickOn(ip)));
  const votes = (ip: Ip): boolean => !hasArbiter && isArbiter(volume, brickOn(ip));
  const rank = (ip: Ip): number => (has(brickOn(ip)) || votes(ip) ? 0 : facts.has(ip) ? 1 : 2);
  const ordered = nodes.toSorted((a, b) => rank(a) - rank(b));
  return ordered.slice(0, volume.replica).map(brickOn);
}

/** The last brick of a volume with an arbiter. */
export const isArbiter = (
  { arbiter, bricks }: Pick<VolumeState, 'arbiter' | 'bricks'>,
  brick: Brick,
): boolean => arbiter === true && bricks.at(-1)?.host === brick.host;

export const isSameBrick = (a: Brick, b: Brick): boolean => formatBrick(a) === formatBrick(b);

/** glusterd reports that the brick does not run. */
export const isOffline = ({ online }: Observed, brick: Brick): boolean =>
  online !== null && !online.some((each) => isSameBrick(each, brick));

/** Which copies stay, are added, are lost already, or go once the others are complete. */
export function diffBricks(found: VolumeState, observed: Observed, desired: Desired) {
  const wanted = wantedBricks(observed, desired);
  const isWanted = (brick: Brick): boolean => wanted.some((b) => isSameBrick(b, brick));
  const dropped = found.bricks.filter((brick) => !isWanted(brick));
  return {
    kept: found.bricks.filter(isWanted),
    added: wanted.filter((brick) => !found.bricks.some((b) => isSameBrick(b, brick))),
    lost: dropped.filter((brick) => isOffline(observed, brick)),
    spare: dropped.filter((brick) => !isOffline(observed, brick)),
  };
}

/** New copies that take the places of lost ones, so that the number of copies stays the same. */
export const replacements = ({ added, lost }: Pick<BrickDiff, 'added' | 'lost'>) =>
  lost.flatMap((gone, at) => {
    const brick = added[at];
    return brick === undefined ? [] : [{ lost: gone, brick }];
  });

type BrickDiff = ReturnType<typeof diffBricks>;

/** A copy that does not run although GlusterFS reaches its server. */
export interface StoppedBrick {
  readonly brick: Brick;
  /** The state of its directory; null if no agent reports it. */
  readonly holds: NodeFacts['brick'] | null;
}

export function stoppedBricks(observed: Observed): readonly StoppedBrick[] {
  const { self, volume, facts, peers } = observed;
  return (volume?.bricks ?? []).flatMap((brick) => {
    const ip = ipOfHost(brick.host);
    if (ip === null || !isOffline(observed, brick)) return [];
    const isReached = ip === self || isMember(peers, ip) || isReinstalledPeer(observed, ip);
    return isReached ? [{ brick, holds: facts.get(ip)?.brick ?? null }] : [];
  });
}

/** The disk was replaced, or the directory removed. */
const isGone = ({ holds }: StoppedBrick): boolean => holds === 'absent' || holds === 'empty';

/** The copies that {@link planBrickRepair} restores. */
export const isRepairable = (copy: StoppedBrick): boolean => isGone(copy) || copy.holds === 'used';

/** Restores stopped copies whose servers are up: missing ones are filled, the others started. */
export function planBrickRepair(observed: Observed, desired: Desired): readonly Step[] {
  const { volume: found, facts } = observed;
  if (found === null) return [];
  const volume = found.name;
  const { kept } = diffBricks(found, observed, desired);
  // While the volume is unreadable, no copy can be filled, and none was dropped.
  const isUnreadable = isVolumeUnreadable(observed);
  const idle = stoppedBricks(observed).filter(
    ({ brick }) => isUnreadable || kept.some((each) => isSameBrick(each, brick)),
  );
  const gone = isUnreadable ? [] : idle.filter(isGone);
  const ended = idle.filter((copy) => !gone.includes(copy));
  // GlusterFS starts all stopped bricks. One on an empty directory would count as complete.
  const startable = ended.length > 0 && ended.every((copy) => copy.holds === 'used');
  const bricks = ended.map(({ brick }) => brick);
  const running = kept.filter((brick) => !isOffline(observed, brick)).length;
  const whole = running + gone.length + (startable ? ended.length : 0) === kept.length;
  const members = [...(observed.contents?.members.keys() ?? [])].map(hostName);
  const onMembers = gone.filter(({ brick }) => members.includes(brick.host));
  return [
    ...gone.map((copy): Step => {
      const fill = { kind: 'volume.resetBrick', volume, brick: copy.brick } as const;
      return onMembers.includes(copy) ? { ...fill, destructive: true } : fill;
    }),
    ...(startable ? [{ kind: 'volume.restartBricks', volume, bricks } as const] : []),
    // An operator who replaces several disks must not take the next one while this one is filled.
    // A new server serves before its copy is complete.
    ...(onMembers.length > 0 && whole
      ? [{ kind: 'volume.heal', volume, bricks: kept.length, nodes: [...facts.keys()] } as const]
      : []),
  ];
}
