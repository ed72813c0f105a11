import {
  answersOf,
  type ClusterSettings,
  exitCodes,
  type Ip,
  isShutOut,
  NodeErrors,
  onChange,
  shutOutIn,
  UserError,
  until,
  usageError,
  waitAWhile,
} from '@krillmanager/core';
import {
  checkDrainSafety,
  type Desired,
  type DrainCluster,
  drainOnly,
  findDrainBlocker,
  observeDrainSafety,
} from '@krillmanager/plan';
import { settingsToChange } from '../configuration/current-settings.ts';
import { ownAddressIn } from '../init/parse-options.ts';
import { changeCluster } from '../run/change-cluster.ts';
import { requireKrillImages } from '../run/check-failover.ts';
import type { Context } from '../run/context.ts';
import { desiredCluster } from '../run/desired-cluster.ts';
import type { CommandMachine } from '../run/machine.ts';

/** Prepares a server to be switched off, and waits until the cluster can do without it. */
export async function drainCommand(context: Context, name?: string): Promise<number> {
  const { machine, options, log, print } = context;
  machine.requireRoot('krillmanager drain');
  const node = await chosenNode(context, name);
  let warnings: readonly string[] = [];
  let imageCheck: Promise<void> | undefined;
  return changeCluster(context, {
    name: 'drain',
    scope: drainOnly(node),
    desired: async () => {
      const { drained = [], ...currentSettings } = await settingsToChange(machine);
      const desired = await desiredWith(machine, currentSettings, [...drained, node]);
      // A node that is drained already skips this check: `finish` waits until it can be stopped.
      const losses = drained.includes(node)
        ? []
        : await requireSafeToDrain(machine, node, { ...desired, settings: { drained } });
      warnings = losses.map((loss) => `${loss} while ${node} is off`);
      if (options.dryRun) for (const line of warnings) log(`! ${line}`);
      imageCheck ??= requireKrillImages(context, node, desired);
      await imageCheck;
      return desired;
    },
    before: () => awaitSwarm(machine),
    confirm: async () => {
      if (warnings.length > 0)
        await context.confirm({ what: `Draining ${node}`, warnings, word: 'drain' });
    },
    finish: async (desired, steps) => {
      await awaitSafeToStop(context, node, desired);
      print(
        { event: 'finished', ok: true, steps, node, drained: true },
        `${node} is drained: you may switch it off now.\nIt stays drained, also after a reboot, until "krillmanager undrain ${node}".\n`,
      );
    },
  });
}

/** Lets a drained or shut-out server take part again. It may still be off. */
export async function undrainCommand(context: Context, name?: string): Promise<number> {
  const { machine, print } = context;
  machine.requireRoot('krillmanager undrain');
  const node = await chosenNode(context, name);
  return changeCluster(context, {
    name: 'undrain',
    scope: drainOnly(node),
    desired: async () => {
      const { drained = [], ...currentSettings } = await settingsToChange(machine);
      const others = drained.filter((ip) => ip !== node);
      return desiredWith(machine, currentSettings, others);
    },
    before: () => awaitSwarm(machine),
    finish: async ({ nodes }, steps) => {
      const answers = await answersOf(nodes, machine.agents.status);
      const staysOut = shutOutIn(answers)?.nodes.includes(node) === true;
      const confirmed = answers.has(node) && !staysOut;
      const caveat = staysOut
        ? 'It stays shut out until its agent reports it healthy: see "krillmanager status".\n'
        : 'Its agent does not answer: it takes part again when that is back.\n';
      print(
        { event: 'finished', ok: true, steps, node, drained: false, confirmed },
        `${node} is not drained any more.\n${confirmed ? '' : caveat}`,
      );
    },
  });
}

/** After a boot, a server needs some seconds to get back into its cluster. */
const rejoinTimeoutMs = 60_000;

/** Does not fail: if the volume is still unavailable, the next access reports that. */
async function awaitVolume({ machine: { mount, clock }, log }: Context): Promise<void> {
  const answers = async (): Promise<boolean> => (await mount.state()).answering;
  if (await answers()) return;
  log('Waiting for the volume …');
  await waitAWhile(answers, { clock, timeoutMs: rejoinTimeoutMs });
}

/** Does not fail: if the Swarm is still inactive, the plan's checks report that. */
const awaitSwarm = ({ swarm, clock }: CommandMachine): Promise<void> =>
  waitAWhile(async () => (await swarm.membership()).state === 'active', {
    clock,
    timeoutMs: rejoinTimeoutMs,
  });

/** @throws UserError (usage) if the cluster has no such node */
async function chosenNode(context: Context, name: string | undefined): Promise<Ip> {
  await awaitVolume(context);
  const { nodes } = await settingsToChange(context.machine);
  if (name === undefined) return ownAddressIn(nodes, context.machine.addresses());
  const node = nodes.find((ip) => ip === name);
  if (node !== undefined) return node;
  throw usageError(`there is no node "${name}"`, `the nodes are ${nodes.join(', ')}`);
}

/** The current cluster, with these drained nodes. */
async function desiredWith(
  machine: CommandMachine,
  currentSettings: ClusterSettings,
  drained: readonly Ip[],
): Promise<Desired> {
  const drainedNodes = [...new Set(drained)].sort();
  const settings: ClusterSettings = {
    ...currentSettings,
    ...(drainedNodes.length > 0 && { drained: drainedNodes }),
  };
  const self = ownAddressIn(settings.nodes, machine.addresses());
  const request = { self, slaveTimeoutSeconds: 0 };
  // This command applies no release, also in the middle of an upgrade.
  return { ...desiredCluster(settings, await machine.release(), request), settings };
}

/**
 * @returns what stops while the node is off
 * @throws NodeErrors if the cluster cannot do without it now
 */
async function requireSafeToDrain(machine: CommandMachine, node: Ip, cluster: DrainCluster) {
  const observation = await observeDrainSafety(machine, cluster);
  if (!observation.status.has(node) && !isShutOut(node, observation.status)) {
    throw new UserError(`the agent on ${node} does not answer; nothing was changed`, {
      hint: 'see "krillmanager status"; a server that is off need not be drained',
    });
  }
  const { problems, losses } = checkDrainSafety(node, observation);
  if (problems.length === 0) return losses;
  throw new NodeErrors(`${node} cannot be spared now; nothing was changed`, problems);
}

/** Without any change for this long, an operator has to act. */
const safeToStopTimeoutMs = 300_000;

async function awaitSafeToStop({ machine, log }: Context, node: Ip, desired: Desired) {
  let blocker: string | null = null;
  const logProgress = onChange((line) => log(`  ${line} …`));
  const isSafeToStop = async (): Promise<boolean> => {
    blocker = findDrainBlocker(node, await observeDrainSafety(machine, desired));
    logProgress(blocker ?? undefined);
    return blocker === null;
  };
  const waitOptions = {
    clock: machine.clock,
    timeoutMs: safeToStopTimeoutMs,
    everyMs: 1000,
    progress: () => blocker,
  };
  await until(isSafeToStop, { ...waitOptions, what: `the cluster to do without ${node}` }).catch(
    () => {
      throw new UserError(`${node} is drained, but must not be switched off yet: ${blocker}`, {
        hint: 'see "krillmanager status", then run the same command again',
        exitCode: exitCodes.notConverged,
      });
    },
  );
}
