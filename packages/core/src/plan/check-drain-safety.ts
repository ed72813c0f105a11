import { subjectOf } from '../degraded/degraded-faults.ts';
import { copyState } from '../model/copy-state.ts';
import { type Ip, ipOfHost } from '../model/ip.ts';
import { hasPart, isShutOut, type NodeStatus, shutOutIn } from '../model/node-status.ts';
import { UserError } from '../model/user-error.ts';
import type { Brick, VolumeState } from '../ports/storage-pool.ts';
import { isSameBrick } from './bricks.ts';

/** What decides whether a node can be spared. */
export interface DrainView {
  readonly nodes: readonly Ip[];
  /** They may be off at any moment, so they do not count. */
  readonly drained: readonly Ip[];
  /** Of the nodes whose agent answers. */
  readonly status: ReadonlyMap<Ip, NodeStatus>;
  /** As glusterd reports it now; null if it does not answer. */
  readonly storage: {
    readonly volume: Pick<VolumeState, 'bricks'>;
    readonly online: readonly Brick[];
    readonly healPending: number | null;
  } | null;
  /** How many Swarm managers the cluster should have. */
  readonly managers: number;
}

export interface DrainSafety {
  /** Why the node cannot be spared now, each with a remedy. */
  readonly problems: readonly UserError[];
  /**
   * What stops while the node is off, because the cluster is so small. No remedy helps. Empty if the
   * node is drained, because the operator has accepted it.
   */
  readonly losses: readonly string[];
}

/**
 * Whether the cluster can do without this node now: clients get answers, Krill runs elsewhere, and
 * volume and Swarm keep their quorum.
 */
export function checkDrainSafety(node: Ip, seen: DrainView): DrainSafety {
  const { problems, losses } = checkAbsence(node, seen);
  return { problems, losses: seen.drained.includes(node) ? [] : losses };
}

function checkAbsence(node: Ip, seen: DrainView): DrainSafety {
  if (seen.nodes.length < 2) return { problems: [], losses: ['clients get no answers'] };
  const shutOut = shutOutIn(seen.status);
  if (shutOut !== undefined && !shutOut.nodes.includes(node)) {
    const what = `the cluster relies on ${node}, because ${subjectOf(shutOut)} is shut out`;
    const hint = 'repair that first: see "krillmanager status"';
    return { problems: [new UserError(what, { hint })], losses: [] };
  }
  const copies = checkCopies(node, seen);
  const managers = checkManagers(node, seen);
  const missing = new Set([...copies.missing, ...managers.missing]);
  const losses = copies.isDecisive
    ? ['Krill does not run']
    : managers.isDecisive
      ? ['Krill cannot fail over to another server']
      : [];
  const problems = [
    ...[...missing].map((ip) => explainAbsence(ip, seen)),
    ...copies.problems,
    ...checkSwarmDrained(node, seen),
    ...(missing.size === 0 ? checkServices(node, seen, copies.isDecisive) : []),
  ];
  return { problems, losses };
}

/** Why a drained node must not be switched off yet; null if it may be. */
export function findDrainBlocker(node: Ip, seen: DrainView): string | null {
  const { nodes, status } = seen;
  const own = status.get(node);
  // It is off already. If its copy runs, only its agent is silent, and the copy may be needed.
  const hasCopy = seen.storage?.online.some(({ host }) => ipOfHost(host) === node);
  if (own === undefined)
    return hasCopy && !isShutOut(node, status) ? `the agent on ${node} does not answer` : null;
  const others = nodes.filter((ip) => ip !== node);
  if (others.length > 0 && own.stopped !== true) {
    // On a stalled disk, its container may never end.
    if (hasPart(own, 'krill') && !isShutOut(node, status)) return `Krill still runs on ${node}`;
    if (!others.some((ip) => hasPart(status.get(ip), 'krill')))
      return 'Krill is starting elsewhere';
  }
  return checkDrainSafety(node, seen).problems[0]?.message ?? null;
}

interface Quorum {
  /** Nodes whose part of the quorum is missing. */
  readonly missing: readonly Ip[];
  /** Without the node there is no quorum, even if all others are well. */
  readonly isDecisive: boolean;
}

const isPresent = (ip: Ip, { status, drained }: DrainView): boolean =>
  status.has(ip) && !drained.includes(ip);

function checkCopies(
  node: Ip,
  seen: DrainView,
): Quorum & { readonly problems: readonly UserError[] } {
  const { storage } = seen;
  if (storage === null) {
    const hint = 'run "systemctl start glusterd" here';
    const unknown = new UserError(
      'glusterd does not answer, so the state of the bricks is unknown',
      { hint },
    );
    return { missing: [], isDecisive: false, problems: [unknown] };
  }
  const {
    volume: { bricks },
    online,
    healPending,
  } = storage;
  const others = bricks.filter(({ host }) => ipOfHost(host) !== node);
  if (others.length === bricks.length) return { missing: [], isDecisive: false, problems: [] };
  const isUp = (brick: Brick): boolean => {
    const ip = ipOfHost(brick.host);
    return ip !== null && isPresent(ip, seen) && online.some((each) => isSameBrick(each, brick));
  };
  /** With half of the copies, the first one decides. */
  const isQuorum = (up: readonly Brick[]): boolean =>
    up.length * 2 > bricks.length ||
    (up.length * 2 === bricks.length && up.some((brick) => brick === bricks[0]));
  const isDecisive = !isQuorum(others);
  const up = others.filter(isUp);
  const isLost = isDecisive ? up.length < others.length : !isQuorum(up);
  const missing = others.filter((brick) => isLost && !up.includes(brick));
  return {
    missing: missing.flatMap(({ host }) => ipOfHost(host) ?? []),
    isDecisive,
    problems: (shutOutIn(seen.status)
      ? othersUnhealed(node, seen)
      : unhealed(healPending, seen)
    ).map(
      (what) =>
        new UserError(what, {
          hint: 'wait until the bricks are complete: "krillmanager status" shows it',
        }),
    ),
  };
}

/** GlusterFS's count includes all that the degraded node itself lacks. */
const othersUnhealed = (node: Ip, { nodes, status }: DrainView): readonly string[] =>
  nodes
    .filter((ip) => {
      const state = ip === node ? null : copyState(ip, status);
      // A brick that is out of the volume heals no other one, so waiting for that would not end.
      return state === 'incomplete' || (state === 'behind' && shutOutIn(status)?.kind === 'link');
    })
    .map((ip) => `the brick on ${ip} is not complete yet`);

function unhealed(
  pending: number | null,
  { nodes, status, storage }: DrainView,
): readonly string[] {
  if (pending) return [`${pending} files of the volume are not on all bricks yet`];
  // A copy that is down is reported with its node.
  const isAllUp = storage?.online.length === storage?.volume.bricks.length;
  if (pending === null && isAllUp) return ['a brick does not say what it lacks'];
  return nodes
    .filter((ip) => copyState(ip, status) === 'incomplete')
    .map((ip) => `the brick on ${ip} is not complete yet`);
}

function checkManagers(node: Ip, seen: DrainView): Quorum {
  const { nodes, status, managers } = seen;
  const manages = (ip: Ip): boolean => status.get(ip)?.swarm === 'manager';
  if (!manages(node)) return { missing: [], isDecisive: false };
  const known = nodes.filter(manages).length;
  const isAnyUnknown = nodes.some((ip) => (status.get(ip)?.swarm ?? 'down') === 'down');
  const all = isAnyUnknown ? Math.max(managers, known) : known;
  const others = nodes.filter((ip) => ip !== node);
  const up = others.filter((ip) => manages(ip) && isPresent(ip, seen));
  const isDecisive = (all - 1) * 2 <= all;
  const isLost = !isDecisive && up.length * 2 <= all;
  const isAway = (ip: Ip): boolean => !isPresent(ip, seen) || status.get(ip)?.swarm === 'down';
  return { missing: isLost ? others.filter(isAway) : [], isDecisive };
}

/** An operator may drain a node in Docker before its reboot. Then it may go, and no other one. */
const checkSwarmDrained = (node: Ip, { status }: DrainView): readonly UserError[] =>
  [...new Set([...status.values()].flatMap(({ swarmDrained = [] }) => swarmDrained))]
    .filter((ip) => ip !== node)
    .map(
      (ip) =>
        new UserError(`Docker Swarm starts no Krill on ${ip}`, { hint: 'run "krillmanager init"' }),
    );

function explainAbsence(ip: Ip, { status, drained }: DrainView): UserError {
  const found = status.get(ip);
  if (drained.includes(ip)) {
    return new UserError(`${ip} is drained`, {
      hint: `run "krillmanager undrain ${ip}" first, and wait until its brick is complete`,
    });
  }
  const hint = 'see "krillmanager status"';
  if (found === undefined) return new UserError(`${ip} does not answer`, { hint });
  const what = found.swarm === 'down' ? 'Docker Swarm' : 'the brick';
  return new UserError(`${what} does not run on ${ip}`, { hint });
}

function checkServices(node: Ip, seen: DrainView, isKrillLost: boolean): readonly UserError[] {
  const { nodes, status } = seen;
  if (status.get(node)?.stopped) return [];
  const others = nodes.filter((ip) => ip !== node && isPresent(ip, seen));
  const found = others.flatMap((ip) => status.get(ip) ?? []);
  const hint = 'see "krillmanager status"';
  const problems: UserError[] = [];
  if (!found.some(({ serving }) => serving.ready)) {
    problems.push(new UserError('no other server is ready to serve clients', { hint }));
  }
  if (!isKrillLost && !found.some(canRunKrill)) {
    problems.push(new UserError('no other server can run Krill', { hint }));
  }
  return problems;
}

/** Without the volume, the status lists no copies. */
const canRunKrill = ({ swarm, copies, krillRefusal, krillPortTaken }: NodeStatus): boolean =>
  krillPortTaken !== true &&
  (swarm === 'manager' || swarm === 'worker') &&
  copies !== undefined &&
  (krillRefusal === undefined || krillRefusal.waits === true);
