import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import { hostName, ipOfHost } from '../model/ip.ts';
import { swarmLocked } from '../model/server-checks.ts';
import { finding, UserError } from '../model/user-error.ts';
import { diffBricks, isArbiter, replacements } from './bricks.ts';
import {
  checkClones,
  checkDuplicateServers,
  checkMemberAliases,
  checkNat,
} from './check-addresses.ts';
import {
  checkMembership,
  checkUnfinishedRemovals,
  checkUnreachableNode,
} from './check-membership.ts';
import { checkNode } from './check-node.ts';
import { checkPermanent } from './check-permanent.ts';
import { checkRemoval } from './check-removal.ts';
import { hasKrillInitFailed } from './plan-krill.ts';
import { checkLockedOut, checkStorageTls } from './plan-storage-tls.ts';

type Check = (observed: Observed, desired: Desired) => readonly UserError[];

/** All faults on all nodes that would make the plan fail half-way, each with a remedy. */
export const preflight: Check = (observed, desired) => {
  // Each of these faults explains all others, so it is reported alone.
  for (const check of [
    checkManager,
    checkFilling,
    checkMembership,
    checkSettings,
    checkMemberAliases,
  ]) {
    const found = check(observed, desired);
    if (found.length > 0) return found;
  }
  const checks: readonly Check[] = [
    checkDuplicateServers,
    checkNat,
    checkClones,
    checkArbiter,
    checkRemoval,
    checkUnfinishedRemovals,
    checkStorageTls,
    checkLockedOut,
    checkNodes,
  ];
  return checks.flatMap((check) => check(observed, desired));
};

const checkNodes: Check = (observed, desired) =>
  desired.nodes.flatMap((ip) => {
    const facts = observed.facts.get(ip);
    return facts === undefined
      ? checkUnreachableNode(ip, observed)
      : checkNode(ip, facts, observed, desired);
  });

/** Faults of this server itself. Waiting for other servers solves none of them. */
export const preflightHere: Check = (observed, desired) => {
  const renamed = checkMemberAliases(observed, desired);
  if (renamed.length > 0) return renamed;
  const { self } = desired;
  const facts = observed.facts.get(self);
  return [
    ...[checkSettings, checkDuplicateServers].flatMap((check) => check(observed, desired)),
    ...(facts === undefined ? [] : checkNode(self, facts, observed, desired)),
  ];
};

/** GlusterFS fills no copy while another one is away, and a file that only one copy has is unreadable. */
const checkFilling: Check = (observed) => {
  const { volume, status, facts } = observed;
  const holders = (volume?.bricks ?? []).flatMap(({ host }) => ipOfHost(host) ?? []);
  const away = holders.filter((ip) => !facts.has(ip));
  const filling = holders.filter((ip) => status.get(ip)?.brick?.complete === false);
  if (!isVolumeUnreadable(observed) || away.length === 0 || filling.length === 0) return [];
  const complete = holders.filter((ip) => status.get(ip)?.brick?.complete);
  return finding(
    `the volume lacks its quorum: ${away.join(', ')} does not answer, and the brick on ${filling.join(', ')} is not complete`,
    {
      hint: `start ${away.join(', ')} again. If that is impossible, run "krillmanager recover" on ${complete.join(' or ') || 'a server with a complete brick'}`,
    },
  );
};

/** An initialisation that died is started over, so its permanent settings can change. */
const checkSettings: Check = (observed, { settings }) =>
  observed.contents === null || hasKrillInitFailed(observed)
    ? []
    : checkPermanent(observed.contents, settings);

/** GlusterFS cannot turn a copy into an arbiter or back while other copies depend on it. */
function checkArbiter(observed: Observed, desired: Desired): UserError[] {
  const { volume: found } = observed;
  const { nodes, volume } = desired;
  if (found === null) return [];
  const has = found.arbiter === true;
  if (has !== (volume.arbiter === true)) {
    const [is, wanted] = has ? ['has an', 'is not set'] : ['has no', 'is set'];
    return finding(`the volume ${is} arbiter, but storage.arbiter ${wanted}`, {
      hint: 'this cannot change after the cluster was formed: set storage.arbiter as it was',
    });
  }
  const replaced = replacements(diffBricks(found, observed, desired)).filter(
    (pair) => isArbiter(found, pair.lost) === isArbiter(volume, pair.brick),
  );
  const staying = [...nodes.map(hostName), ...replaced.map(({ lost }) => lost.host)];
  const gone = found.bricks.filter(({ host }) => has && !staying.includes(host));
  return gone.map(
    ({ host }) =>
      new UserError(`${ipOfHost(host) ?? host} has a brick of a volume with an arbiter`, {
        hint: 'such a brick moves only if its server is down and another one takes its place: keep the node, or switch it off and list a new server instead',
      }),
  );
}

/** Docker tells a worker or a locked manager nothing about its Swarm, so any plan there would be wrong. */
export function checkManager({ self, swarm }: Observed): UserError[] {
  if (swarm.state === 'locked') {
    const { what, todo } = swarmLocked(self);
    return finding(what, { hint: todo });
  }
  if (swarm.state !== 'active' || swarm.manager) return [];
  return finding(`this server, ${self}, is a worker of its Docker Swarm`, {
    hint: 'run the command on a manager: "krillmanager status" names them',
  });
}
