import { paths, statusOfAll, volumeName, waitAWhile } from '@krillmanager/core';
import {
  type CommandScope,
  checkRecoveryNeeded,
  type Desired,
  managerCountFor,
  recovery,
} from '@krillmanager/plan';
import {
  findSurvivors,
  recordRecovery,
  type Survivors,
  survivingSettings,
} from '../recover/find-survivors.ts';
import { changeCluster } from '../run/change-cluster.ts';
import type { SevereAct } from '../run/confirm.ts';
import type { Context } from '../run/context.ts';
import { desiredCluster } from '../run/desired-cluster.ts';

/** Time for the other survivors to enter the new Swarm. */
const joinSeconds = 180;

/** Restores the quorum without servers that are lost for good. The next run resumes an interrupted recovery. */
export async function recoverCommand(context: Context): Promise<number> {
  const { machine, options, log, print } = context;
  machine.requireRoot('krillmanager recover');
  const survivors = await findSurvivors(machine, machine.agents, machine.network.reaches);
  await awaitSwarm(context, survivors);
  const { living, lost, reinstalled, epoch } = survivors;
  const question = confirmationFor(
    survivors,
    (await machine.glusterd.volumes()).includes(volumeName),
  );
  if (options.dryRun) for (const line of [`${question.what}:`, ...question.warnings]) log(line);
  // A recovery that has begun is not refused as needless, although its first steps may have restored the quorum.
  let hasBegun = survivors.isResumed;
  const scope = recovery({ ...survivors, isLastBrick: options.lastCopy === true });
  const check: CommandScope['check'] = (observed, desired) => {
    const findings = scope.check(observed, desired);
    return findings.length > 0 || hasBegun ? findings : checkRecoveryNeeded(observed, desired);
  };
  const outcome = { nodes: living, lost, reinstalled, epoch };
  return changeCluster(context, {
    name: 'recover',
    scope: { ...scope, check },
    desired: () => survivingCluster(context, survivors),
    planFields: outcome,
    confirm: async () => {
      if (survivors.isConfirmed) return; // An interrupted run has asked about these servers.
      await context.confirm(question);
      await recordRecovery(machine.local, survivors);
      hasBegun = true;
    },
    // The question above covers the destructive steps that remove lost servers, so they ask no second one.
    isConfirmed: (step) => 'node' in step && lost.includes(step.node),
    finish: async (_desired, steps) => {
      await machine.local.remove(paths.recovery);
      print({ event: 'finished', ok: true, steps, ...outcome }, summaryText(survivors));
    },
  });
}

const electionTimeoutMs = 60_000;

/**
 * Waits until Docker reports a leader if a majority of the managers lives, or no leader if it does not.
 * Docker needs a while for both, and its answers mislead before that. On a worker, there is nothing to wait for.
 */
async function awaitSwarm(
  { machine: { swarm, clock, agents }, log }: Context,
  { living, nodes, settings, isResumed }: Survivors,
): Promise<void> {
  if (isResumed) return;
  log('Asking Docker whether the Swarm has a leader …');
  const answers = await statusOfAll(living, agents);
  // During an election, a manager's Docker may not tell its role.
  const managers = living.filter((ip) => answers.get(ip)?.swarm !== 'worker');
  const canElectLeader = managers.length * 2 > managerCountFor(settings, nodes.length);
  const isSettled = async (): Promise<boolean> => {
    const { manager, problem } = await swarm.membership(electionTimeoutMs);
    const hasLeader = problem === null;
    return !manager || (canElectLeader ? hasLeader : !hasLeader);
  };
  await waitAWhile(isSettled, { clock, timeoutMs: electionTimeoutMs });
}

async function survivingCluster({ machine }: Context, survivors: Survivors): Promise<Desired> {
  const { self } = survivors;
  const remainingSettings = survivingSettings(survivors);
  const release = await machine.release();
  return desiredCluster(remainingSettings, release, { self, slaveTimeoutSeconds: joinSeconds });
}

function confirmationFor({ living, lost, reinstalled }: Survivors, hasVolume: boolean): SevereAct {
  const ips = lost.join(', ');
  const silentIps = lost.filter((ip) => !reinstalled.includes(ip)).join(', ');
  const swarm = `a new Docker Swarm begins on ${living.join(', ')}, and Krill is away until it runs there`;
  if (!hasVolume) {
    const volume = `the volume is created again on ${paths.brick}, which keeps its data`;
    return { what: "Recovering GlusterFS's records", warnings: [volume, swarm], word: 'recover' };
  }
  if (lost.length === 0)
    return { what: 'Recovering the Swarm', warnings: [swarm], word: 'recover' };
  return {
    what: `Recovering the cluster without ${ips}`,
    warnings: [
      ...(silentIps === ''
        ? []
        : [
            `${silentIps} must stay off for good, or be wiped before they start again: together, old servers may run a second Krill`,
          ]),
      ...reinstalled.map(
        (ip) =>
          `${ip} answers as a new server that waits as a slave, so it counts as lost. That answer is not authenticated: go on only if it was reinstalled, and the old server never starts again`,
      ),
      `changes that only their bricks had are lost. There are none if the brick on this server was good before`,
      swarm,
    ],
    word: `off ${lost.join(' ')}`,
  };
}

const summaryText = ({ living, lost, epoch }: Survivors): string =>
  [
    `Recovered: the cluster continues as epoch ${epoch}, with ${living.join(', ')}.`,
    'Back up Krill now: krillmanager backup',
    ...(lost.length === 0 ? [] : ['Then add new servers: krillmanager --slave-ips=IP,IP init']),
    '',
  ].join('\n');
