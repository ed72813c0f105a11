import { httpAgents, installedRelease, openMachine, tcpReaches } from '@krillmanager/agent';
import {
  type CommandScope,
  type Desired,
  giveTime,
  type Ports,
  recovery,
  refuseNeedless,
  requireReadable,
} from '@krillmanager/core';
import { requireRoot } from '@krillmanager/host';
import { confirm, type SevereAct } from '../confirm.ts';
import type { Options } from '../given-options.ts';
import { changeCluster } from '../init/apply-plan.ts';
import { desiredCluster } from '../init/desired-cluster.ts';
import {
  findSurvivors,
  forgetBegun,
  recordBegun,
  type Survivors,
  survivingSettings,
} from '../recover/find-survivors.ts';
import { print, say } from '../render/write-text.ts';

/** Time for the other survivors to enter the new Swarm. */
const joinSeconds = 180;

/** Lets the cluster go on without servers that are lost for good, although it lost its quorum. */
export async function recoverCommand(options: Options): Promise<number> {
  requireRoot('krillmanager recover');
  const machine = requireReadable(openMachine());
  const { local } = machine;
  const survivors = await findSurvivors(machine, httpAgents(), tcpReaches);
  await awaitSwarm(machine, survivors);
  const { living, lost, epoch } = survivors;
  const act = severity(survivors);
  if (options.dryRun) for (const line of [`${act.what}:`, ...act.lost]) say(line);
  let { isBegun, isConfirmed } = survivors;
  const scope = recovery(survivors);
  const check: CommandScope['check'] = (observed, desired) => {
    const faults = scope.check(observed, desired);
    return faults.length > 0 || isBegun ? faults : refuseNeedless(observed, desired);
  };
  const accept = async (): Promise<void> => {
    if (isConfirmed) return;
    await confirm(act, options);
    await recordBegun(local, survivors);
    isBegun = true;
    isConfirmed = true;
  };
  const outcome = { nodes: living, lost, epoch };
  return changeCluster(
    {
      ...{ name: 'recover', scope: { ...scope, check }, accept, foreseen: outcome },
      desired: () => survivingCluster(survivors),
      isAgreed: (step) => 'node' in step && lost.includes(step.node),
      finish: async (_desired, steps) => {
        await forgetBegun(local);
        const result = { event: 'finished', ok: true, steps, ...outcome };
        print(options.json, result, summaryText(survivors));
      },
    },
    options,
  );
}

const settledMs = 60_000;

/**
 * Docker needs a while to elect a leader, or to notice that most managers are lost. Before that, its
 * answers mislead.
 */
async function awaitSwarm(
  { swarm, clock }: Pick<Ports, 'swarm' | 'clock'>,
  { living, nodes, isBegun }: Survivors,
): Promise<void> {
  if (isBegun) return;
  const isMajority = living.length * 2 > nodes.length;
  const isSettled = async (): Promise<boolean> => {
    const { manager, problem } = await swarm.membership(settledMs);
    return !manager || (problem === null) === isMajority;
  };
  say('Asking Docker whether the Swarm has a leader …');
  await giveTime(isSettled, { clock, withinMs: settledMs });
}

async function survivingCluster(survivors: Survivors): Promise<Desired> {
  const { self } = survivors;
  const wanted = survivingSettings(survivors);
  const release = await installedRelease();
  return desiredCluster(wanted, release, { self, slaveDeadlineSeconds: joinSeconds });
}

function severity({ living, lost }: Survivors): SevereAct {
  const ips = lost.join(', ');
  const swarm = `a new Docker Swarm begins on ${living.join(', ')}, and Krill is away until it runs there`;
  if (lost.length === 0) return { what: 'Recovering the Swarm', lost: [swarm], word: 'recover' };
  return {
    what: `Recovering the cluster without ${ips}`,
    lost: [
      `${ips} must stay off for good, or be wiped before they start again: together, old servers may run a second Krill`,
      `changes that only their copies of the volume had are lost. There are none if the copy on this server was complete before`,
      swarm,
    ],
    word: `off ${lost.join(' ')}`,
  };
}

const summaryText = ({ living, epoch }: Survivors): string =>
  [
    `Recovered: the cluster goes on as epoch ${epoch}, with ${living.join(', ')}.`,
    'Back up Krill now: krillmanager backup',
    'Then add new servers: krillmanager --slave-ips=IP,IP init',
    '',
  ].join('\n');
