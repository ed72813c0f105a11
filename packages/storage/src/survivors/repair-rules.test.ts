/** An hour of other histories: KRILLMANAGER_FULL=1 KRILLMANAGER_SEED=2 pnpm test repair-rules */
import { describe, expect, jest, test } from '@jest/globals';
import { hourMs } from '@krillmanager/core';
import { counts } from '@krillmanager/testkit/counts';
import { firstGeneration } from '../brick/generation.ts';
import {
  type Cluster,
  data,
  intactKey,
  type Layout,
  layouts,
  newCluster,
  unusedCa,
} from '../testing/model/cluster.ts';
import { exploreAll, play, randomHistory } from '../testing/model/explore.ts';
import { ending } from '../testing/model/histories.ts';
import { runRepair } from '../testing/model/run-repair.ts';

jest.setTimeout(2 * hourMs);
const seed = process.env['KRILLMANAGER_SEED'] ?? '1';

describe.each(Object.keys(layouts) as Layout[])(
  'the rules of a repair hold with layout %s',
  (layout) => {
    // With an arbiter, brick 3 is that one.
    test.each([
      'wait, kill 3',
      'kill 2, roa, new-key, task, wait, kill 3, back 2',
      'kill 1, roa, wait, cut 3, back 1, repair, roa',
      'wait, kill 2',
    ])('in each short history after: %s', async (start) => {
      expect(await exploreAll(layout, start.split(', '), counts.brickEvents)).toEqual([]);
    });

    test('in random histories', async () => {
      const untilMs = performance.now() + counts.brickHistoriesMs;
      for (let number = 0; number < 500 || performance.now() < untilMs; number += 1) {
        const history = randomHistory(layout, `${seed} ${number}`, 8 + (number % 12));
        expect(await play(newCluster(layout), history)).toBeNull();
      }
    });
  },
);

async function after(history: string, layout: Layout = 'three') {
  const cluster = newCluster(layout);
  expect(await play(cluster, history.split(', '))).toBeNull();
  return cluster;
}

test('a sink with an outdated file stays blamed while the source gets that file back', async () => {
  const settings = 'config/settings.json';
  const { bricks, accepted } = await after(
    `delete-ca, kill 2 3 5, back 2 3 5, settings, kill 1, back 1, kill 4, slow-clock, kill 3, settings, lose 2 ${settings}, back 3, repair`,
    'five',
  );
  expect(bricks[2]?.entries.get(settings)?.gfid).toBe(accepted.get(settings)?.gfid);
});

test.each(['1 2', '2 1'])(
  'a lost key comes back after a blackout, in boot order %s',
  async (order) => {
    const { bricks } = await after(
      `kill 3, lose 1 ${data}/keys/K0, kill 1 2, back ${order}, repair`,
    );
    expect(bricks.map(({ entries }) => entries.has(`${data}/keys/K0`))).toEqual([true, true, true]);
  },
);

test('a power cut does not explain the loss of an old directory, however much was replaced since', async () => {
  const ca = `${data}/cas/other`;
  const history = `crash compaction 2 3 2, kill 1, repair, lose 2 ${ca}, compaction`;
  expect(await runRepair(await after(history, 'arbiter'))).toMatchObject({
    doubts: [{ path: ca, cause: 'no-known-cause' }],
  });
});

const contentsOf = ({ bricks }: Cluster, path: string) =>
  bricks.map(({ entries }) => entries.get(path)?.hash);

describe('content decides first', () => {
  const objects = `${data}/ca_objects/ca.json`;

  test('a damaged key does not spread when the other survivor reboots', async () => {
    const cluster = await after('new-key, kill 3, rot 1 KEY, kill 2, back 2, repair');
    const [key = ''] = [...cluster.keyCommands.keys()].slice(-1);
    expect(contentsOf(cluster, key)).toEqual([intactKey, intactKey, intactKey]);
  });

  test('a reboot does not choose between two contents that pass', async () => {
    const cluster = await after(`roa, kill 3, flip 1 ${objects}, kill 2, back 2`);
    expect(await runRepair(cluster)).toMatchObject({
      doubts: [{ path: objects, cause: 'corrupt' }],
    });
  });

  test('not even the operator lets a damaged file replace an outdated one', async () => {
    const cluster = await after(`kill 2, roa, kill 3, back 2, rot 1 ${objects}, from 1`);
    expect(await runRepair(cluster)).toMatchObject({
      doubts: [{ path: objects, cause: 'damaged' }],
    });
  });

  test("a repair lets no heal overwrite the absent brick's intact file", async () => {
    const history = `kill 3, roa, kill 2, back 3, repair, rot 1 ${objects}, back 2, heal`;
    expect(contentsOf(await after(history, 'arbiter'), objects)).not.toContain('rotten');
  });
});

test('a key that a lookup has taken from all bricks comes back from a store', async () => {
  const key = `${data}/keys/K0`;
  const history = `wait, kill 2, new-key, lose 1 ${key}, spoil 1 ${key}, repair, back 2, lookup ${key}`;
  const cluster = await after(history, 'arbiter');
  expect(contentsOf(cluster, key)).toEqual([undefined, undefined, undefined]);
  expect(await play(cluster, ['heal', 'put-back'])).toBeNull();
  expect(contentsOf(cluster, key).slice(0, 2)).toEqual([intactKey, intactKey]);
});

test.each<[string, Layout, string]>([
  ['an unused CA was deleted', 'three', 'new-ca, kill 2, roa, delete-new-ca, kill 3, back 2'],
  ['the only data brick has missed tasks', 'arbiter', 'kill 1, task, task, kill 2, back 1'],
  ['a write in a temporary file has failed', 'three', 'kill 3, wait, tear 1'],
])('no operator is needed if %s', async (_what, layout, history) => {
  const result = await runRepair(await after(history, layout));
  expect(result).toMatchObject({ doubts: [], losesChanges: false, isSettled: true });
});

test('a CA that one disk has lost is not taken for deleted', async () => {
  const history = `kill 2, new-ca, kill 3, back 2, repair, back 3, cut 2, wait, roa, lose 1 ${unusedCa}`;
  const { bricks } = await after(`${history}, kill 3, back 2, repair`);
  expect(bricks[1]?.entries.has(unusedCa)).toBe(true);
});

test('the heal of a returning brick takes no key from it that its source has lost', async () => {
  const history = `kill 3, new-key, kill 2, back 3, repair, lose 1 ${data}/keys/K0, back 2, heal`;
  const { bricks } = await after(history, 'arbiter');
  expect(bricks[1]?.entries.get(`${data}/keys/K0`)?.size).toBe(1);
});

test("the operator's choice ends the same, wherever it is interrupted", async () => {
  for (let limit = 0; limit < 20; limit += 1) {
    const { bricks } = await after(`kill 2, roa, kill 3, back 2, stumble 2, from 2 ${limit}`);
    expect(bricks[0]?.entries.has(`${data}/cas/ca/command-2.json`)).toBe(false);
  }
});

test('a command that Krill has dropped at its start needs no operator', async () => {
  const history = 'crash roa 2, wait, kill 2, start, roa, kill 3, back 2';
  expect(await runRepair(await after(history))).toMatchObject({ doubts: [], isSettled: true });
});

describe('a brick returns, and blames one that was repaired in its absence', () => {
  const repaired = 'kill 2, roa, cut 3, back 2, repair, roa';

  test('it follows that one', async () => {
    const result = await runRepair(await after(`${repaired}, kill 1, back 3`));
    expect(result).toMatchObject({ doubts: [], losesChanges: false, isSettled: true });
  });

  test.each(['wait', 'dead-agent', 'slow-clock'])(
    'not if it has taken changes since, also after: %s',
    async (event) => {
      const cluster = await after(`${repaired}, ${event}, kill 2, back 3, new-key, kill 1, back 2`);
      expect(await runRepair(cluster)).toMatchObject({
        holdings: [{ node: '10.0.0.2' }, { node: '10.0.0.3' }],
      });
    },
  );
});

describe("without its bar, the absent brick undoes the operator's choice", () => {
  async function harmAfter(history: string) {
    const cluster = await after(history);
    expect(cluster.bricks[0]?.generation.barredNodes).toEqual(['10.0.0.3']);
    for (const brick of cluster.bricks) brick.generation = firstGeneration;
    return play(cluster, ending(cluster));
  }

  test('if it blames all survivors for a directory', async () => {
    const history = 'kill 2, new-key, kill 1, back 2, new-key, kill 3, back 1, from 1';
    expect(await harmAfter(history)).toMatch(/^change lost: .*command-3/);
  });

  test('and not if it blames only one', async () => {
    expect(await harmAfter('kill 2, new-key, kill 3, back 2, stumble 2, from 2')).toBeNull();
  });
});
