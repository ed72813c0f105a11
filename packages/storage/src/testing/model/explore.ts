/** Goes through many histories, and collects those that break a rule. */
import { seeded } from '@krillmanager/testkit/random';
import { Violation } from './check-rules.ts';
import { type Cluster, changes, cloneOf, data, type Layout, newCluster } from './cluster.ts';
import { ending, happen } from './histories.ts';

/** @returns the violation, with the events up to it; null if there is none */
export async function play(cluster: Cluster, events: readonly string[]): Promise<string | null> {
  for (const [at, event] of events.entries()) {
    try {
      await happen(cluster, event);
    } catch (error) {
      const history = events.slice(0, at + 1).join(', ');
      if (!(error instanceof Violation)) throw new Error(history, { cause: error });
      return `${error.message}, after: ${history}`;
    }
  }
  return null;
}

const losable = ['keys/K1', 'cas/ca/command-1.json', 'ca_objects/ca.json', 'cas/other']
  .concat('keys', 'cas/ca', 'cas/ca/command-0.json', 'cas/unused', 'pubd_objects/0/wal-0.json')
  .map((path) => `${data}/${path}`)
  .concat('config/settings.json');

/** Each continuation of `start` by this many steps, for bricks 1 and 2 beside an absent third. */
export async function exploreAll(layout: Layout, start: readonly string[], depth: number) {
  const steps = [
    ...['roa', 'new-key', 'new-ca', 'delete-ca', 'task', 'compaction', 'wait'],
    ...['repair', 'repair 2', 'from 1', 'from 2 3', 'stumble 1', 'tear 1'],
    ...['kill 2, back 2', 'kill 1 2, back 1 2', 'kill 1 2, back 2 1'],
    ...['cut 1, back 3', 'kill 2, back 3', 'crash roa 3 1', 'crash delete-ca 3 2'],
    ...losable.slice(0, 4).map((path) => `lose 1 ${path}`),
    ...['rot 1 KEY', `rot 1 ${losable[2]}`, `flip 1 ${losable[2]}`],
  ];
  const violations: string[] = [];
  const visit = async (former: Cluster, past: string, step: string, left: number) => {
    const [cluster, history] = [cloneOf(former), `${past}${step}, `];
    const violation =
      (await play(cluster, step.split(', '))) ?? (await play(cloneOf(cluster), ending(cluster)));
    if (violation !== null) return void violations.push(`${violation}, in: ${history}`);
    for (const next of left > 0 ? steps : []) await visit(cluster, history, next, left - 1);
  };
  await visit(newCluster(layout), '', start.join(', '), depth);
  return violations;
}

/** Most of the time a minority is absent, and the absences follow each other without a heal. */
export function randomHistory(layout: Layout, seed: string, length: number): readonly string[] {
  const random = seeded(seed);
  const cluster = newCluster(layout);
  const numbers = cluster.bricks.map((_brick, at) => at + 1);
  let absent: readonly number[] = [];
  const someRunning = () => random.shuffle(numbers.filter((number) => !absent.includes(number)));
  const leave = (): readonly string[] => {
    const [number = 1] = someRunning();
    const returning = 2 * (absent.length + 1) > numbers.length ? [random.pick(absent)] : [];
    absent = [...absent.filter((each) => !returning.includes(each)), number];
    const swap = [
      `${random.pick(['kill', 'cut'])} ${number}`,
      ...returning.map((n) => `back ${n}`),
    ];
    // If the return comes first, the volume keeps its quorum, and no heal has finished.
    return random.happens(0.3) ? swap.toReversed() : swap;
  };
  const change = () => random.pick(Object.keys(changes));
  const someKey = () => random.pick(['KEY', `${data}/keys/K0`]);
  const limit = () => (random.happens(0.3) ? ` ${random.between(0, 12)}` : '');
  const choices: readonly (() => readonly string[])[] = [
    ...Array(5).fill(() => [change()]),
    ...Array(4).fill(leave),
    ...Array(3).fill(() => [`repair${limit()}`]),
    () => [`from ${someRunning()[0]}${limit()}`],
    () => ['wait'],
    () => [random.pick([`stumble ${someRunning()[0]}`, 'dead-agent', 'slow-clock'])],
    () => [random.pick([`stumble ${someRunning()[0]} ${data}/.tmp`, `tear ${someRunning()[0]}`])],
    () => [
      `${random.pick(['lose', 'lose', 'empty', 'rot', 'rot', 'flip'])} ${random.pick(numbers)} ${random.pick(losable)}`,
    ],
    ...Array(2).fill(() => [
      `${random.pick(['lose', 'empty', 'rot', 'spoil'])} ${random.pick(numbers)} ${someKey()}`,
    ]),
    () => ['put-back'],
    () => [`crash ${change()} ${random.between(1, 4)} ${someRunning().slice(1).join(' ')}`],
    () => {
      const struck = someRunning().slice(0, random.between(1, 3)).join(' ');
      return [change(), `kill ${struck}`, `back ${struck}`];
    },
    () => {
      const returning = absent;
      absent = [];
      const lookups = random.happens(0.5)
        ? [`lookup ${someKey()}`, `lookup ${random.pick(losable)}`]
        : [];
      return [`back ${returning.join(' ')}`, ...lookups, `heal ${random.pick(numbers)}`];
    },
  ];
  return [...Array.from({ length }, () => random.pick(choices)()).flat(), ...ending(cluster)];
}
