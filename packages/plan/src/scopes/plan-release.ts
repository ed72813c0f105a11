/**
 * The plan and the preflight check for installing another release of Krill Manager on all servers.
 * This is the first half of `upgrade`; the services are updated afterwards.
 *
 * The archive is staged (copied to the shared volume), and each server's agent gets an order to install release `to`.
 * While that change is "under way", the server tests the release, and returns to release `from` if it fails. An order
 * without `sha256` is a rollback to the release that each server has kept.
 *
 * Invariant: all servers that lack the release are checked before the first one changes, and they
 * change one at a time. The only exceptions are those that the operator leaves out by name.
 */

import {
  finding,
  hasComponent,
  type Ip,
  ignoredSettings,
  isHealthy,
  isSameJson,
  isShutOut,
  isUnderWay,
  knownSettings,
  lackOfUpgradeSpace,
  type NodeStatus,
  paths,
  type ReleaseOrder,
  type SchemaNode,
  type UserError,
  usageError,
} from '@krillmanager/core';
import { checkReliance } from '../drain/check-drain-safety.ts';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import { hasRelease } from '../steps/release.ts';
import type { Plan, Step } from '../steps/step.ts';
import type { CommandScope } from './command-scope.ts';

/** The release that all servers have to get. */
export interface WantedRelease extends Omit<ReleaseOrder, 'from'> {
  /** The path of its archive on this server. A rollback needs none. */
  readonly file?: string;
  /** The configuration keys that it knows; absent if it has run with the current settings before. */
  readonly schema?: SchemaNode;
  /** The nodes that keep their release, because they are down or shut out. */
  readonly without: readonly Ip[];
}

export const releaseOnly = (target: WantedRelease): CommandScope => ({
  plan: (observed, desired) => planRelease(observed, desired, target),
  check: (observed, desired) => {
    const errors = [...checkSettings(desired, target), ...checkServers(observed, desired, target)];
    return errors.length > 0 ? errors : checkShutOut(observed, desired, target);
  },
  asks: [],
  needsAgentsExcept: target.without,
});

function planRelease(observed: Observed, desired: Desired, target: WantedRelease): Plan {
  const changes = planChanges(observed, desired, target);
  if (changes.length === 0)
    return { version: 1, steps: hasStagedArchives(observed) ? [{ kind: 'release.clear' }] : [] };
  const steps: Step[] = [
    ...planBackupAndStaging(observed, desired, target),
    ...planUnknownKeyRemoval(observed, target),
    ...changes,
  ];
  if (target.file !== undefined || hasStagedArchives(observed))
    steps.push({ kind: 'release.clear' });
  return { version: 1, steps };
}

const hasStagedArchives = ({ contents }: Observed): boolean =>
  (contents?.releases ?? []).length > 0;

function planBackupAndStaging(
  { contents }: Observed,
  { settings }: Desired,
  { file, sha256 }: WantedRelease,
): readonly Step[] {
  if (file === undefined) return [];
  const backup: Step = { kind: 'backup.make', directory: settings.backup.directory };
  const name = `${sha256}.tar.gz`;
  const isStaged = (contents?.releases ?? []).includes(name);
  return isStaged ? [backup] : [backup, { kind: 'release.stage', file, name }];
}

/** Removes the keys that the target release does not know from the settings on the volume. */
function planUnknownKeyRemoval({ contents }: Observed, { schema }: WantedRelease): readonly Step[] {
  if (!contents?.settings || schema === undefined) return [];
  const settings = knownSettings(contents.settings, schema);
  const isUnchanged = isSameJson(settings, contents.settings);
  return isUnchanged ? [] : [{ kind: 'settings.publish', settings }];
}

/** One step for each server that lacks the release. The server that runs Krill is last. */
function planChanges(
  { status }: Observed,
  { nodes }: Desired,
  { id, to, sha256, without }: WantedRelease,
) {
  const runsKrill = (ip: Ip): number => Number(hasComponent(status.get(ip), 'krill'));
  return nodes
    .filter((ip) => !without.includes(ip))
    .toSorted((a, b) => runsKrill(a) - runsKrill(b))
    .flatMap((node): readonly Step[] => {
      const nodeStatus = status.get(node);
      if (nodeStatus !== undefined && hasRelease(nodeStatus, to)) return [];
      return [
        {
          kind: 'release.change',
          node,
          order: { id, to, sha256, from: stableRelease(nodeStatus) },
          ...(without.length > 0 && { without }),
        },
      ];
    });
}

/**
 * The release to return to after a failure. One that is still being tested does not qualify. It is
 * empty if the agent does not answer, but `checkServers` then refuses the command.
 */
function stableRelease(status: NodeStatus | undefined): string {
  const change = status?.installation?.change;
  return change && isUnderWay(change) ? change.from : (status?.release ?? '');
}

/** Refuses a release that would silently ignore settings in use, such as logins or HSM signers. */
function checkSettings({ settings }: Desired, { to, schema }: WantedRelease): readonly UserError[] {
  const ignoredKeys = schema === undefined ? [] : ignoredSettings(settings, schema);
  if (ignoredKeys.length === 0) return [];
  return [
    usageError(
      `release ${to} does not know these settings, and would ignore them: ${ignoredKeys.join(', ')}`,
      `if you can do without them, remove them with "krillmanager edit", then run this command again`,
    ),
  ];
}

function checkServers(observed: Observed, { nodes, settings }: Desired, target: WantedRelease) {
  // A catch-up brings the cluster's own release to nodes that have missed an upgrade.
  const isCatchUp = settings.release === target.to;
  return nodes.flatMap((ip) => {
    const status = observed.status.get(ip);
    if (status !== undefined && hasRelease(status, target.to)) return [];
    const isAbsent = status === undefined || isShutOut(ip, observed.status);
    if (target.without.includes(ip)) return isAbsent ? [] : refuseLeavingOut(ip);
    if (isAbsent) return refuseAbsent(ip, status === undefined);
    const errors = checkServer(ip, status, target, isCatchUp);
    return errors.length > 0 ? errors : checkFreeSpace(ip, observed, target);
  });
}

/**
 * Refuses an upgrade while the cluster has shut out (isolated) a degraded part: it can then spare no other node. A
 * rollback and `--without` are exempt, because their steps do not wait until a node can be spared.
 */
function checkShutOut(observed: Observed, desired: Desired, target: WantedRelease) {
  if (target.sha256 === null || target.without.length > 0) return [];
  return desired.nodes
    .filter((ip) => {
      const status = observed.status.get(ip);
      return status !== undefined && !hasRelease(status, target.to);
    })
    .flatMap((ip) => checkReliance(ip, observed.status))
    .slice(0, 1);
}

/** The commands that follow would refuse a working node with another release. */
const refuseLeavingOut = (ip: Ip): readonly UserError[] =>
  finding(`${ip} answers, and only a node that is down, or shut out as a whole, can be left out`, {
    hint: 'run the command without leaving it out, or switch that server off',
  });

const refuseAbsent = (ip: Ip, isSilent: boolean): readonly UserError[] =>
  finding(isSilent ? `the agent of ${ip} does not answer` : `${ip} is shut out`, {
    hint: `${isSilent ? 'start' : 'repair'} the server, or remove it with "krillmanager init", then run this command again. To upgrade it later, add --without ${ip}`,
  });

const manualUpgradeDocs = `${paths.release}/docs/upgrading.md, "By package or by hand"`;

function checkServer(
  ip: Ip,
  status: NodeStatus,
  { to, sha256 }: WantedRelease,
  isCatchUp: boolean,
): readonly UserError[] {
  const { installation, problems } = status;
  if (installation === undefined) {
    const hint =
      'it has just started: run this command again. If that lasts, see "krillmanager status"';
    return finding(`the agent of ${ip} has not reported its installation yet`, { hint });
  }
  if (installation.by === 'package') {
    const hint = `install the package of the release on each server, one after the other, then run "krillmanager upgrade" without a file: see ${manualUpgradeDocs}`;
    return finding(`${ip} has the Debian package, and apt owns its files`, { hint });
  }
  const { change, previous: keptRelease } = installation;
  // An interrupted upgrade may continue.
  if (change && isUnderWay(change)) return [];
  // A rollback is also allowed on a server that is drained or unhealthy.
  const isRollback = sha256 === null;
  if (isRollback) {
    const hint = 'run "krillmanager upgrade FILE" with the archive of that release';
    const message = `${ip} does not have release ${to} any more`;
    return keptRelease === to ? [] : finding(message, { hint });
  }
  if (status.drained) {
    const hint = `run "krillmanager undrain ${ip}": each server needs the others while it changes`;
    return finding(`${ip} is drained`, { hint });
  }
  if (isHealthy(status)) return [];
  // `init` refuses a node with another release, so it cannot come first.
  const hint = isCatchUp
    ? `remove the cause first. If that needs "krillmanager init", install the release there by hand before: see ${manualUpgradeDocs}`
    : 'remove the cause first: an upgrade begins with servers that work';
  return finding(`${ip} is unhealthy: ${problems.join('; ') || status.doing}`, { hint });
}

function checkFreeSpace(ip: Ip, { facts }: Observed, { sha256 }: WantedRelease) {
  const disks = facts.get(ip)?.disks ?? [];
  // A rollback unpacks nothing.
  const usedDisks = disks.filter(({ path }) => sha256 !== null || path !== paths.releases);
  return lackOfUpgradeSpace(ip, usedDisks);
}
