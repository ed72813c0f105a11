/**
 * The checks that `init` makes before its first change. Each one is a pure function that returns
 * errors with a remedy, or an empty list.
 *
 * `facts` and `status` are the reports of the agents that answer, and `contents` has the records on
 * the shared GlusterFS volume. A brick is one server's replica of that volume. An arbiter is a
 * brick that votes, but stores no file contents.
 */

import {
  finding,
  hasBarredBrick,
  hostName,
  ipOfHost,
  swarmLocked,
  UserError,
  type VolumeState,
} from '@krillmanager/core';
import { diffBricks, replacements } from '../plans/bricks.ts';
import { hasKrillInitFailed } from '../plans/plan-krill.ts';
import type { Desired } from '../state/desired.ts';
import { isArbiter } from '../state/layout.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';
import {
  checkClones,
  checkDuplicateServers,
  checkMemberAliases,
  checkNat,
} from './check-addresses.ts';
import {
  checkMembership,
  checkReinstalledSelf,
  checkUnfinishedRemovals,
  checkUnreachableNode,
} from './check-membership.ts';
import { checkNode } from './check-node.ts';
import { checkPermanent } from './check-permanent.ts';
import { checkRemoval } from './check-removal.ts';
import { checkLockedOut, checkStorageTls } from './check-storage-tls.ts';
import { checkVolumeRecords } from './check-volume-records.ts';

type Check = (observed: Observed, desired: Desired) => readonly UserError[];

/** All faults on all nodes that would make the plan fail half-way, each with a remedy. */
export const preflight: Check = (observed, desired) => {
  // A failure of one of these would make the other checks misleading, so it is reported alone.
  for (const check of [
    checkReinstalledSelf,
    checkVolumeRecords,
    checkManager,
    checkIncompleteBricks,
    checkBarredBricks,
    checkMembership,
    checkSettings,
    checkDefaultsKept,
    checkMemberAliases,
  ]) {
    const errors = check(observed, desired);
    if (errors.length > 0) return errors;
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

/** The checks that run before `init` waits for the other servers, because waiting would not help. */
export const preflightHere: Check = (observed, desired) => {
  const soleErrors = [checkReinstalledSelf, checkVolumeRecords, checkMemberAliases].flatMap(
    (check: Check) => check(observed, desired),
  );
  if (soleErrors.length > 0) return soleErrors;
  const { self } = desired;
  const facts = observed.facts.get(self);
  return [
    ...[checkSettings, checkDuplicateServers].flatMap((check) => check(observed, desired)),
    ...(facts === undefined ? [] : checkNode(self, facts, observed, desired)),
  ];
};

/**
 * Explains a volume that is unreadable because one brick is down and another is still being filled.
 * That does not resolve itself: GlusterFS fills no brick while another one is down, and a file that
 * only one brick has lacks its quorum.
 */
const checkIncompleteBricks: Check = (observed) => {
  const { volume, status, facts } = observed;
  const brickNodes = (volume?.bricks ?? []).flatMap(({ host }) => ipOfHost(host) ?? []);
  const unreachableNodes = brickNodes.filter((ip) => !facts.has(ip));
  const incompleteNodes = brickNodes.filter((ip) => status.get(ip)?.brick?.complete === false);
  const isStuck =
    isVolumeUnreadable(observed) && unreachableNodes.length > 0 && incompleteNodes.length > 0;
  if (!isStuck) return [];
  const completeNodes = brickNodes.filter(
    (ip) => status.get(ip)?.brick?.complete && !hasBarredBrick(ip, status),
  );
  return finding(
    `the volume lacks its quorum: ${unreachableNodes.join(', ')} does not answer, and the brick on ${incompleteNodes.join(', ')} is not complete`,
    {
      hint: `start ${unreachableNodes.join(', ')} again. If that is impossible, run "krillmanager recover" on ${completeNodes.join(' or ') || 'a server with a complete brick'}`,
    },
  );
};

/** Refuses a barred brick: one that the firewalls keep out of the volume for good. No step can repair or remove it. */
export const checkBarredBricks = ({ facts, status }: Observed): readonly UserError[] =>
  [...status].flatMap(([ip, { brick }]) =>
    (brick || facts.get(ip)?.brick === 'used') && hasBarredBrick(ip, status)
      ? finding(`the brick on ${ip} is barred, and cannot return to the volume`, {
          hint: 'see docs/runbooks/brick-barred.md. Switch that server off; or, unless it is the last brick with data, rename it to brick.old. Then run this command again',
        })
      : [],
  );

/** Some settings are fixed by Krill's initialisation, unless it has failed and will be started over. */
const checkSettings: Check = (observed, { settings }) =>
  observed.contents === null || hasKrillInitFailed(observed)
    ? []
    : checkPermanent(observed.contents, settings);

/**
 * Refuses to raise the cluster's defaults by accident. Until the volume is mounted, a server without a local copy of
 * the settings takes its cluster for a new one, and so plans today's defaults.
 */
const checkDefaultsKept: Check = ({ contents }, { settings }) =>
  contents?.settings && (contents.settings.defaultsVersion ?? 1) < (settings.defaultsVersion ?? 1)
    ? finding('the volume has a cluster with former defaults, which this server did not know', {
        hint: 'run the same command again: the volume is mounted now, so the cluster keeps them',
      })
    : [];

/** GlusterFS cannot change the role of a brick, so `storage.arbiter` stays set or unset. */
function checkArbiter(observed: Observed, desired: Desired): UserError[] {
  const { volume: currentVolume } = observed;
  if (currentVolume === null) return [];
  const hasArbiter = currentVolume.arbiter === true;
  if (hasArbiter !== (desired.volume.arbiter === true)) {
    const [volumeText, settingText] = hasArbiter ? ['has an', 'is not set'] : ['has no', 'is set'];
    return finding(`the volume ${volumeText} arbiter, but storage.arbiter ${settingText}`, {
      hint: 'a formed cluster cannot gain or lose an arbiter: set storage.arbiter as it was',
    });
  }
  if (!hasArbiter) return [];
  // Agents and backups learn from the setting which brick has no data.
  const arbiter = desired.nodes.find((ip) => hostName(ip) === currentVolume.bricks.at(-1)?.host);
  const { arbiter: configuredArbiter = arbiter } = desired.settings.storage;
  if (arbiter !== undefined && configuredArbiter !== arbiter) {
    return finding(
      `the volume's arbiter is ${arbiter}, but storage.arbiter is ${configuredArbiter}`,
      {
        hint: `a brick cannot change its role: set storage.arbiter to ${arbiter}`,
      },
    );
  }
  return checkBrickRolesKept(currentVolume, observed, desired);
}

/** With an arbiter, a brick may go only if it is lost and a new one of its role replaces it. */
function checkBrickRolesKept(
  currentVolume: VolumeState,
  observed: Observed,
  desired: Desired,
): UserError[] {
  const sameRoleReplacements = replacements(diffBricks(currentVolume, observed, desired)).filter(
    (pair) => isArbiter(currentVolume, pair.lost) === isArbiter(desired.volume, pair.brick),
  );
  const allowedHosts = [
    ...desired.nodes.map(hostName),
    ...sameRoleReplacements.map(({ lost }) => lost.host),
  ];
  const removedBricks = currentVolume.bricks.filter(({ host }) => !allowedHosts.includes(host));
  return removedBricks.map(
    ({ host }) =>
      new UserError(`${ipOfHost(host) ?? host} has a brick of a volume with an arbiter`, {
        hint: 'such a brick moves only if its server is down and another one takes its place: keep the node, or switch it off and list a new server instead',
      }),
  );
}

/** Docker tells a worker or a locked manager nothing about its Swarm, so neither can plan. */
export function checkManager({ self, swarm }: Observed): UserError[] {
  if (swarm.state === 'locked') {
    const { what, todo } = swarmLocked(self);
    return finding(what, { hint: todo });
  }
  const isWorker = swarm.state === 'active' && !swarm.manager;
  if (!isWorker) return [];
  return finding(`this server, ${self}, is a worker of its Docker Swarm`, {
    hint: 'run the command on a manager: "krillmanager status" shows which nodes are managers',
  });
}
