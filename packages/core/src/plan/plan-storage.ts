import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import { hostName, type Ip, ipOfHost } from '../model/ip.ts';
import { healOptions } from '../policy.ts';
import { type Brick, isMember, isPooled, type VolumeState } from '../ports/storage-pool.ts';
import { diffBricks, planBrickRepair, replacements } from './bricks.ts';
import { evictedNodes, leavingNodes } from './plan-members.ts';
import { isReinstalledPeer, poolRecord } from './replaced-servers.ts';
import type { Step } from './step.ts';
import { isConnected } from './steps/node.ts';

/** The steps for storage: right to mount, pool, volume, its mount here, and its copies. */
export function planStorage(observed: Observed, desired: Desired): readonly Step[] {
  return [
    ...planOptions(observed, desired),
    ...planPool(observed, desired),
    ...planVolume(observed, desired),
  ];
}

function planPool(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes } = desired;
  const { peers, volume } = observed;
  const others = nodes.filter((ip) => ip !== self);
  // Once there is a volume, a disconnected peer is a node that is down. No step is planned for it.
  const renewed = others.filter((ip) => isReinstalledPeer(observed, ip));
  const missing = others
    .filter((ip) => !(volume ? isPooled : isMember)(peers, ip))
    .filter((ip) => !renewed.includes(ip));
  const loose = volume ? missing : others.filter((ip) => isLoose(observed, ip, nodes));
  // A new node cannot reach a node that is down either.
  const isDown = (ip: Ip): boolean => isPooled(peers, ip) && !isMember(peers, ip);
  const met = volume ? nodes.filter((ip) => !isDown(ip) || renewed.includes(ip)) : nodes;
  const known = met.filter((ip) => ip !== self && !missing.includes(ip));
  return [
    ...renewed.map((node): Step => ({ kind: 'pool.readmit', node, pool: poolRecord(observed) })),
    ...(renewed.length === 0 ? [] : known).map(
      (node): Step => ({
        kind: 'peers.await',
        node,
        nodes: renewed.includes(node) ? known : renewed,
      }),
    ),
    ...missing.map((peer): Step => ({ kind: 'pool.probe', peer })),
    ...loose.map((node): Step => ({ kind: 'peers.await', node, nodes: met })),
    ...planAcquaintance(observed, desired),
  ];
}

/** GlusterFS refuses a new copy while any live peer cannot reach its host by name. */
function planAcquaintance(observed: Observed, desired: Desired): readonly Step[] {
  const { volume, peers, facts } = observed;
  if (volume === null || isVolumeUnreadable(observed)) return [];
  const { self } = desired;
  const hosts = diffBricks(volume, observed, desired)
    .added.map(({ host }) => ipOfHost(host))
    .filter((ip) => ip !== null)
    .filter((ip) => ip !== self);
  if (hosts.length === 0) return [];
  const gone = evictedNodes(observed, desired);
  return [...facts.keys()]
    .filter((ip) => ip !== self && isMember(peers, ip) && !gone.includes(ip))
    .map((node) => ({ kind: 'peers.await', node, nodes: [node, ...hosts] }) as const)
    .filter(({ node, nodes }) => isLoose(observed, node, nodes));
}

function isLoose(observed: Observed, ip: Ip, nodes: readonly Ip[]): boolean {
  const facts = observed.facts.get(ip);
  return facts === undefined || !isConnected(facts, ip, nodes);
}

function planVolume(observed: Observed, desired: Desired): readonly Step[] {
  const { volume } = desired;
  const found = observed.volume;
  const steps: Step[] = [];
  if (found === null) steps.push({ kind: 'volume.create', volume });
  // An earlier run may have died between the creation and its options.
  if (found?.status === 'created' && found.replica > 1)
    steps.push(...optionsToSet(observed, volume.name, healOptions));
  if (found?.status !== 'started') {
    steps.push({ kind: 'volume.start', volume: volume.name, bricks: volume.bricks.length });
  }
  // If too few copies run, the volume cannot be read before they are started.
  if (isVolumeUnreadable(observed)) steps.push(...planBrickRepair(observed, desired));
  if (!observed.mounted) steps.push({ kind: 'volume.mount', volume: volume.name });
  // The volume shows which nodes leave, so no copy moves before it was read.
  if (found === null || isVolumeUnreadable(observed)) return steps;
  return [...steps, ...planBricks(found, observed, desired)];
}

/**
 * New copies take the places of lost ones, and are filled while the cluster works. Further copies
 * are added and healed before an old one is removed, even if an earlier run added them and died.
 * Lost copies go first: their missing entries count as not healed, so that the wait for the heal
 * would never end. glusterd reports which copies are lost, because a silent agent does not mean a
 * lost copy.
 */
function planBricks(found: VolumeState, observed: Observed, desired: Desired): readonly Step[] {
  const volume = found.name;
  const moves = diffBricks(found, observed, desired);
  const replaced = replacements(moves);
  const added = moves.added.slice(replaced.length);
  const lost = moves.lost.slice(replaced.length);
  const { spare } = moves;
  const left = found.bricks.length - lost.length;
  const most = left + added.length;
  const heal = (bricks: number): Step => {
    return { kind: 'volume.heal', volume, bricks, nodes: [...observed.facts.keys()] };
  };
  return [
    ...replaced.map((pair): Step => ({ kind: 'volume.replaceBrick', volume, ...pair })),
    ...planBrickRemoval(volume, lost, found.bricks.length, desired),
    ...planBrickRepair(observed, desired),
    ...added.flatMap((brick, at): readonly Step[] => {
      const copies = left + at;
      const add = { kind: 'volume.addBrick', volume, brick, replica: copies + 1 } as const;
      // With one complete copy of three, Krill could neither read nor write.
      return copies === 2 ? [heal(copies), add] : [add];
    }),
    ...(added.length + spare.length > 0 ? [heal(most)] : []),
    ...planBrickRemoval(volume, spare, most, desired),
  ];
}

/** Removes copies one by one. If the node leaves, the operator confirms its eviction instead. */
export function planBrickRemoval(
  volume: string,
  bricks: readonly Brick[],
  copies: number,
  { nodes }: Desired,
): readonly Step[] {
  const stays = ({ host }: Brick): boolean => nodes.some((ip) => hostName(ip) === host);
  return bricks.map((brick, at): Step => {
    const step = { kind: 'volume.removeBrick', volume, brick, replica: copies - at - 1 } as const;
    return stays(brick) ? { ...step, destructive: true } : step;
  });
}

/**
 * `auth.allow` lists a node from before it joins until after it has left. A silent node is removed
 * at once: it has no data to hand over, and could come back during its removal.
 */
function planOptions(observed: Observed, desired: Desired): readonly Step[] {
  if (observed.volume === null) return [];
  const { name, options } = desired.volume;
  // While the volume is unreadable, its members are unknown, and no removal was confirmed.
  const parting = isVolumeUnreadable(observed)
    ? otherPeers(observed, desired)
    : leavingNodes(observed, desired).filter((ip) => observed.facts.has(ip));
  const allowed = options['auth.allow'];
  if (parting.length === 0 || allowed === undefined) return optionsToSet(observed, name, options);
  const also = parting.flatMap((ip) => [hostName(ip), ip]);
  const wider = { ...options, 'auth.allow': [allowed, ...also].join(',') };
  return optionsToSet(observed, name, wider);
}

/** Peers by any name: this server knows the node that added it only by its address. */
const otherPeers = ({ peers }: Observed, { nodes }: Desired): readonly Ip[] =>
  peers
    .map(({ hosts }) => ipOfHost(hosts[0] ?? ''))
    .filter((ip) => ip !== null)
    .filter((ip) => !nodes.includes(ip))
    .toSorted();

/** One step, or none if the volume has all these options. */
function optionsToSet(
  { volume }: Observed,
  name: string,
  wanted: Readonly<Record<string, string>>,
): readonly Step[] {
  const differing = Object.entries(wanted).filter(([key, v]) => volume?.options[key] !== v);
  if (differing.length === 0) return [];
  return [{ kind: 'volume.set', volume: name, options: Object.fromEntries(differing) }];
}
