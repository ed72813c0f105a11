/**
 * The steps of a rolling upgrade of Krill Manager. The command puts the archive and an order for
 * one node on the shared volume (`files`). That node's agent installs release `to`, and tests it.
 * If it does not work, the node goes back to release `from`, and reports the state `returned`.
 */

import {
  agentUnit,
  answersOf,
  type Ip,
  isHealthy,
  isUnderWay,
  type NodeStatus,
  onVolume,
  type ReleaseOrder,
  rootOnly,
  timeoutsMs,
  UserError,
  until,
} from '@krillmanager/core';
import { checkDrainSafety } from '../drain/check-drain-safety.ts';
import { observeDrainSafety } from '../drain/observe-drain-safety.ts';
import type { Handlers, StepContext } from './handler.ts';

export type ReleaseStep = Readonly<
  /** `file` is the archive's local path, and `name` its file name in `onVolume.releases`. */
  | { kind: 'release.stage'; file: string; name: string }
  /** `without` has the nodes that the operator leaves out. */
  | { kind: 'release.change'; node: Ip; order: ReleaseOrder; without?: readonly Ip[] }
  | { kind: 'release.clear' }
>;

/** The new release does not work on a server, or with the services. */
export class UnfitRelease extends UserError {}

export const releaseHandlers: Handlers<ReleaseStep> = {
  'release.stage': {
    describe: ({ file }) => `copy ${file} to the volume`,
    apply: async ({ file, name }, { ports: { files, copyToVolume } }) => {
      await files.remove(onVolume.releases);
      await files.directory(onVolume.releases, { ...rootOnly, mode: 0o700 });
      // An interrupted copy must never have the name of the whole archive.
      await copyToVolume(file, `${onVolume.releases}/part`);
      await files.rename(`${onVolume.releases}/part`, name);
    },
  },
  'release.clear': {
    describe: () => 'remove the release archive from the volume',
    apply: (_step, { ports }) => ports.files.remove(onVolume.releases),
  },
  'release.change': {
    describe: ({ node, order: { from, to } }) =>
      `install release ${to} on ${node}, in place of ${from}`,
    apply: async ({ node, order, without }, context) => {
      const { files } = context.ports;
      // A rollback brings no archive, and so no hash.
      const isRollback = order.sha256 === null;
      // A rollback does not wait for the other nodes to be healthy: their failure may be the reason for it.
      if (!isRollback) await awaitOtherNodes(node, without, context);
      await files.write(onVolume.releaseOrder(node), JSON.stringify(order), rootOnly);
      await awaitRelease(node, order, context);
      await files.remove(onVolume.releaseOrder(node));
    },
  },
};

/** Whether the server runs the release, and has finished testing it. */
export const hasRelease = ({ release, installation }: NodeStatus, wanted: string): boolean =>
  release === wanted && !(installation?.change && isUnderWay(installation.change));

async function awaitRelease(node: Ip, order: ReleaseOrder, { ports, progress }: StepContext) {
  const { agents, clock } = ports;
  const isInstalled = async (): Promise<boolean> => {
    const status = await agents.status(node);
    const change = status?.installation?.change;
    if (change?.id === order.id && change.state === 'returned') {
      throw new UnfitRelease(`${node} has release ${order.from} again: ${change.problem}`, {
        hint: `see "journalctl -u krillmanager-release -u ${agentUnit}" on ${node}`,
      });
    }
    progress(change && isUnderWay(change) ? `${change.state} ${change.to}` : undefined);
    return status !== null && hasRelease(status, order.to);
  };
  await until(isInstalled, {
    clock,
    timeoutMs: timeoutsMs.releaseChange,
    everyMs: 1000,
    what: `${node} to install release ${order.to}`,
    hint: `see "journalctl -u krillmanager-release -u ${agentUnit}" on ${node}, then run the same command again`,
  });
}

/**
 * Waits until the cluster can do without the node, in case the new release breaks it. If nodes are
 * left out, there may be no node to spare, and no heal ends. Then the others only have to be healthy.
 */
async function awaitOtherNodes(
  node: Ip,
  without: readonly Ip[] | undefined,
  { ports, desired, progress }: StepContext,
): Promise<void> {
  const findObstacle = async (): Promise<string | undefined> => {
    if (without === undefined)
      return checkDrainSafety(node, await observeDrainSafety(ports, desired)).problems[0]?.message;
    const others = desired.nodes.filter((ip) => ip !== node && !without.includes(ip));
    const answers = await answersOf(others, ports.agents.status);
    const unhealthy = others.find((ip) => {
      const status = answers.get(ip);
      return status === undefined || !isHealthy(status);
    });
    return unhealthy && `${unhealthy} is not healthy`;
  };
  const isSafe = async (): Promise<boolean> => {
    const obstacle = await findObstacle();
    progress(obstacle);
    return obstacle === undefined;
  };
  await until(isSafe, {
    clock: ports.clock,
    timeoutMs: timeoutsMs.heal,
    everyMs: 2000,
    what: `the other servers to do without ${node}`,
    hint: 'see "krillmanager status", then run the same command again',
  });
}
