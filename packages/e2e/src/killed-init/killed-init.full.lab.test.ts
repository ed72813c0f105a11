import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import { eventually } from '@krillmanager/testkit/until';
import { endState } from './end-state.ts';
import { guardProofs } from './guard-tests.ts';
import { keepDisks, restoreDisks } from './kept-disks.ts';
import { type InitEvent, killableInit, nameOf, type Verdict } from './killed-init.ts';
import { OwnCluster } from './own-cluster.ts';
import { secretProofs } from './secret-tests.ts';
import { type JoinMaterialSeen, seeJoinMaterial, watchProcesses } from './secrets.ts';

const place = { dir: '/var/tmp/krillmanager-lab-killed', net: '10.72.0', net6: 'fd72::' };
const cluster = new OwnCluster(place);

jest.setTimeout(10 * minuteMs);

/**
 * Every step of the first `init` with three nodes. The number is the time from its start to its
 * middle, in ms.
 */
const steps: readonly (readonly [string, number])[] = [
  ['agent.enable .1', 1000],
  ['firewall.open .1', 50],
  ['node.enrol .2', 30],
  ['node.enrol .3', 30],
  ['names.assign', 100],
  ['trust.set', 150],
  ['pool.probe .2', 100],
  ['pool.probe .3', 100],
  ['peers.await .2', 60],
  ['peers.await .3', 60],
  ['volume.create', 500],
  ['swarm.init', 300],
  ['volume.start', 1500],
  ['volume.mount', 80],
  ['cluster.found', 100],
  ['certificate.issue', 150],
  ['settings.publish', 20],
  ['join.open', 20],
  ['krill.prepare', 250],
  ['member.await .1', 500],
  ['member.await .2', 10],
  ['member.await .3', 10],
  ['join.close', 6],
  ['swarm.promote .2', 200],
  ['swarm.promote .3', 200],
  ['swarm.label .1', 50],
  ['swarm.label .2', 50],
  ['swarm.label .3', 50],
  ['krill.permit', 6],
  ['service.apply', 5],
  ['serving.assign', 100],
  ['krill.await', 1200],
  ['serving.await .2', 700],
  ['serving.await .3', 700],
  ['serving.await .1', 700],
  ['configuration.keep', 10],
];

const shortName = (event: InitEvent): string => nameOf(event).replace(place.net, '');

interface Moment {
  readonly step: string;
  readonly event: 'started' | 'done';
  /** Milliseconds after the event. */
  readonly afterMs: number;
}

const inTheMiddle = steps.map(([step, afterMs]): Moment => ({ step, event: 'started', afterMs }));
const between = steps.map(([step]): Moment => ({ step, event: 'done', afterMs: 0 }));
const inWords = ({ step, event }: Moment): string =>
  event === 'done' ? `after ${step}` : `in the middle of ${step}`;

interface Formed {
  /** The moments at which a run was killed. */
  readonly met: readonly Moment[];
  /** The output of all runs. */
  readonly said: string;
}

/**
 * Starts one run after the other and kills each at its first moment that no earlier run has
 * reached. Ends once a run completes.
 */
async function formWithKills(
  moments: readonly Moment[],
  between: () => Promise<void> = async () => undefined,
): Promise<Formed> {
  const met: Moment[] = [];
  let output = '';
  const verdict: Verdict = (event) => {
    const now = moments.find(
      (moment) =>
        !met.includes(moment) && moment.event === event.event && moment.step === shortName(event),
    );
    if (now === undefined) return null;
    met.push(now);
    return now.afterMs;
  };
  for (;;) {
    const { killed, code, stdout, stderr } = await killableInit(cluster, verdict);
    output += `${stdout}${stderr}`;
    if (code === 0) return { met, said: output };
    if (!killed) {
      throw new Error(`after kills ${met.map(inWords).join(', ')}: exit code ${code}\n${stderr}`);
    }
    await between();
  }
}

/** The result of the first round. */
let first: object | undefined;

async function expectSameEnd(): Promise<void> {
  first ??= await endState(cluster);
  const same = (end: object): boolean => isDeepStrictEqual(end, first);
  // On a busy machine, the Swarm's leader may remove a node's label for a moment.
  const looked = eventually(() => endState(cluster), same, minuteMs / 2);
  const end = await looked.catch(() => endState(cluster));
  expect(end).toEqual(first);
  // No incomplete files and no join material may remain.
  expect(
    end.volume.filter((line) => /(^|\/)\.|^join\//.test(line) && !line.startsWith('krill/data/')),
  ).toEqual([]);
  expect(JSON.parse(await cluster.init('--dry-run', '--json'))).toEqual({ version: 1, steps: [] });
  expect(await cluster.init()).toContain('Nothing to do');
}

let plan: string;

beforeAll(async () => {
  await cluster.prepare();
  plan = (await cluster.lab.tryExec('h1', cluster.initArgv('--dry-run', '--json'))).stdout;
  await keepDisks(cluster);
}, 10 * minuteMs);
afterAll(() => cluster.lab.down(), minuteMs);

test('the list of steps is that of a first init', () => {
  const { steps: found } = JSON.parse(plan) as { steps: NonNullable<InitEvent['step']>[] };
  const planned = found.map((step) => shortName({ event: 'started', step }));
  expect(planned.toSorted()).toEqual(steps.map(([name]) => name).toSorted());
});

describe('an init that is killed and run again comes to the same end, killed', () => {
  const everywhere = [...inTheMiddle, ...between];
  const one = (moment: Moment) => [inWords(moment), [moment]] as const;
  const rounds: readonly (readonly [string, readonly Moment[]])[] = [
    ['never', []],
    ['wherever one comes to', everywhere],
    ...(isFull ? everywhere.map(one) : []),
  ];

  test.each(rounds)('%s', async (_when, moments) => {
    await restoreDisks(cluster);
    const { met } = await formWithKills(moments);
    console.log(`killed ${met.map(inWords).join(', ')}`);
    // The next run may not need a step that was killed. And the agents continue between two runs,
    // so it may never have to wait for them.
    const changes = steps.filter(([name]) => !name.includes('.await'));
    expect(met.length).toBeGreaterThanOrEqual(Math.min(moments.length, changes.length));
    await expectSameEnd();
  });
});

const some: readonly Moment[] = [
  { step: 'volume.create', event: 'started', afterMs: 500 },
  { step: 'join.open', event: 'done', afterMs: 0 },
  { step: 'krill.await', event: 'started', afterMs: 1200 },
];

describe(`a cluster whose init was killed ${some.map(inWords).join(', ')}`, () => {
  const formation = { said: '', material: null as JoinMaterialSeen | null };

  beforeAll(async () => {
    await restoreDisks(cluster);
    await watchProcesses(cluster);
    const { met, said: output } = await formWithKills(some, async () => {
      formation.material ??= await seeJoinMaterial(cluster);
    });
    formation.said = output;
    expect(met).toEqual(some);
  }, 10 * minuteMs);

  test('is as if it had not been killed', expectSameEnd);

  secretProofs(cluster, () => formation);
  describe('its Krill', () => guardProofs(cluster));
});
