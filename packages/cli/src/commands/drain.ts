import { httpAgents, installedRelease, type Machine, openMachine } from '@krillmanager/agent';
import {
  type ClusterSettings,
  checkSpare,
  type Desired,
  drainOnly,
  drainWaitsFor,
  giveTime,
  type Ip,
  NodeErrors,
  observeSpare,
  onChange,
  type Ports,
  type SpareCluster,
  UserError,
  until,
  usageError,
} from '@krillmanager/core';
import { requireRoot } from '@krillmanager/host';
import { settingsToChange } from '../configuration/present-settings.ts';
import { confirm } from '../confirm.ts';
import type { Options } from '../given-options.ts';
import { changeCluster } from '../init/apply-plan.ts';
import { desiredCluster } from '../init/desired-cluster.ts';
import { ownAddressIn } from '../init/parse-options.ts';
import { print, say } from '../render/write-text.ts';

/** Prepares a server to be switched off, and waits until the cluster can do without it. */
export async function drainCommand(options: Options, name?: string): Promise<number> {
  requireRoot('krillmanager drain');
  const machine = openMachine();
  await awaitVolume(machine);
  const node = await chosenNode(machine, name);
  let losses: readonly string[] = [];
  return changeCluster(
    {
      name: 'drain',
      scope: drainOnly(node),
      desired: async () => {
        const { drained = [], ...present } = await settingsToChange(machine);
        const desired = await desiredWith(machine, present, [...drained, node]);
        // The end of the command waits for what a drained server still lacks.
        losses = drained.includes(node)
          ? []
          : await requireSpare(node, { ...desired, settings: { drained } });
        if (options.dryRun) for (const loss of losses) say(`! ${whileOff(loss, node)}`);
        return desired;
      },
      before: awaitSwarm,
      accept: async () => {
        if (losses.length === 0) return;
        const lost = losses.map((loss) => whileOff(loss, node));
        await confirm({ what: `Draining ${node}`, lost, word: 'drain' }, options);
      },
      finish: async (desired, steps, ports) => {
        await awaitSpare(node, desired, ports);
        const result = { event: 'finished', ok: true, steps, node, drained: true };
        const text = `${node} is drained: you may switch it off now.\nIt stays drained, also after a reboot, until "krillmanager undrain ${node}".\n`;
        print(options.json, result, text);
      },
    },
    options,
  );
}

/** Lets a drained server take part again. It may still be off. */
export async function undrainCommand(options: Options, name?: string): Promise<number> {
  requireRoot('krillmanager undrain');
  const machine = openMachine();
  await awaitVolume(machine);
  const node = await chosenNode(machine, name);
  return changeCluster(
    {
      name: 'undrain',
      scope: drainOnly(node),
      desired: async () => {
        const { drained = [], ...present } = await settingsToChange(machine);
        return desiredWith(
          machine,
          present,
          drained.filter((ip) => ip !== node),
        );
      },
      before: awaitSwarm,
      finish: (_desired, steps) => {
        const result = { event: 'finished', ok: true, steps, node, drained: false };
        print(options.json, result, `${node} is not drained any more.\n`);
      },
    },
    options,
  );
}

/** After a boot, a server needs some seconds to get back into its cluster. */
const backMs = 60_000;

/** Does not fail: if the volume is still away, the next access reports that. */
async function awaitVolume({ mount, clock }: Pick<Machine, 'mount' | 'clock'>): Promise<void> {
  const answers = async (): Promise<boolean> => (await mount.state()).answering;
  if (await answers()) return;
  say('Waiting for the volume …');
  await giveTime(answers, { clock, withinMs: backMs });
}

/** The checks say if it is still away. */
const awaitSwarm = (_desired: Desired, { swarm, clock }: Ports): Promise<void> =>
  giveTime(async () => (await swarm.membership()).state === 'active', { clock, withinMs: backMs });

const whileOff = (loss: string, node: Ip): string => `${loss} while ${node} is off`;

/** @throws UserError (usage) if the cluster has no such node */
async function chosenNode(machine: Machine, name: string | undefined): Promise<Ip> {
  const { nodes } = await settingsToChange(machine);
  if (name === undefined) return ownAddressIn(nodes, machine.addresses());
  const node = nodes.find((ip) => ip === name);
  if (node !== undefined) return node;
  throw usageError(`there is no node "${name}"`, `the nodes are ${nodes.join(', ')}`);
}

/** The present cluster, with these drained nodes. */
async function desiredWith(
  { addresses }: Pick<Machine, 'addresses'>,
  present: ClusterSettings,
  drained: readonly Ip[],
): Promise<Desired> {
  const all = [...new Set(drained)].sort();
  const settings: ClusterSettings = { ...present, ...(all.length > 0 && { drained: all }) };
  const self = ownAddressIn(settings.nodes, addresses());
  const given = { self, slaveDeadlineSeconds: 0 };
  // This command applies no release, also in the middle of an upgrade.
  return { ...desiredCluster(settings, await installedRelease(), given), settings };
}

/**
 * @returns what stops while the node is off
 * @throws NodeErrors if the cluster cannot do without it now
 */
async function requireSpare(node: Ip, cluster: SpareCluster): Promise<readonly string[]> {
  const seen = await observeSpare({ ...openMachine(), agents: httpAgents() }, cluster);
  if (!seen.status.has(node)) {
    throw new UserError(`the agent on ${node} does not answer; nothing was changed`, {
      hint: 'see "krillmanager status"; a server that is off need not be drained',
    });
  }
  const { problems, losses } = checkSpare(node, seen);
  if (problems.length === 0) return losses;
  throw new NodeErrors(`${node} cannot be spared now; nothing was changed`, problems);
}

/** Without any change for this long, an operator has to act. */
const waitMs = 300_000;

async function awaitSpare(node: Ip, desired: Desired, ports: Ports) {
  let why: string | null = null;
  const tell = onChange((line) => say(`  ${line} …`));
  const isSpare = async (): Promise<boolean> => {
    why = drainWaitsFor(node, await observeSpare(ports, desired));
    tell(why ?? undefined);
    return why === null;
  };
  const patience = { clock: ports.clock, withinMs: waitMs, everyMs: 1000, progress: () => why };
  await until(isSpare, { ...patience, what: `the cluster to do without ${node}` }).catch(() => {
    throw new UserError(`${node} is drained, but must not be switched off yet: ${why}`, {
      hint: 'see "krillmanager status", then run the same command again',
      exitCode: 5,
    });
  });
}
