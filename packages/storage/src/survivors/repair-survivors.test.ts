import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { type Ip, onVolume, paths } from '@krillmanager/core';
import { cluster, settings } from '@krillmanager/core/testing/three-nodes';
import { testWithViews } from '@krillmanager/host/testing/planted-links';
import { newKey } from '@krillmanager/krill-data/testing/sample-keys';
import { seeded } from '@krillmanager/testkit/random';
import { completeFileOf, damagedDirOf, gfidLinkOf, indexOf } from '../brick/brick-layout.ts';
import { findDamagedFiles } from '../brick/check-content.ts';
import { listBrick } from '../brick/list-brick.ts';
import { parseTree } from '../brick/parse-listing.ts';
import { packEntries } from '../brick/rewrite/replace-entries.ts';
import { synchronousDirectories } from '../brick/synchronous-directories.ts';
import { brickOnDisk, gfidOf, type Tree } from '../testing/brick-on-disk.ts';
import { changeBrick, replaceOnBrick } from './change-brick.ts';
import type { BrickChange } from './change-survivors.ts';
import { repairSurvivors, type SurvivorContext } from './repair-survivors.ts';

const testOnBrick = testWithViews;

const current: Tree = {
  krill: { id: 1, blames: 'id-b' },
  'krill/cas': { id: 2 },
  'krill/cas/new ünd #odd': { id: 3, content: 'accepted' },
  'krill/moved': { id: 4 },
  'krill/moved/file': { id: 5, content: 'moved along' },
  'krill/replaced': { id: 6, content: 'newer' },
  'krill/written': { id: 7, content: 'whole', blames: 'id-b' },
  'krill/second-name': { id: 5, content: 'moved along' },
};
const behind: Tree = {
  krill: { id: 1 },
  'krill/before': { id: 4 },
  'krill/before/file': { id: 5, content: 'moved along' },
  'krill/restore-links': { id: 8, content: 'deleted' },
  'krill/replaced': { id: 9, content: 'older' },
  'krill/written': { id: 7, content: '' },
};

/** Two bricks on this disk, beside an absent one. */
function survivorsOf(treeOfA: Tree, treeOfB: Tree, { arbiter = '', copyCount = 2 } = {}) {
  const bricks: Record<string, string> = { a: brickOnDisk(treeOfA), b: brickOnDisk(treeOfB) };
  const treeAt = (node: string) => parseTree(listBrick('tree', {}, bricks[node]));
  const log: string[] = [];
  const state = { changesLeft: Number.POSITIVE_INFINITY, isAnswering: true };
  const pack = async (node: string, names: readonly string[]) =>
    packEntries(names, bricks[node] ?? '');
  const lock = (name: string) => async () => {
    log.push(`hold ${name}`);
    return { requireHeld: () => undefined, release: async () => void log.push(`free ${name}`) };
  };
  const machine = {
    clock: { now: Date.now, sleep: async () => undefined },
    files: { write: async (path: string) => void log.push(`write ${path}`) },
    local: {
      read: async (path: string) => localFiles(arbiter)[path] ?? null,
      write: async () => undefined,
      directory: async () => undefined,
    },
    holdKrill: async () => {
      // As the volume does.
      const marks = async (node: string) => (await treeAt(node)).entries.get('krill/guard')?.marks;
      if ((await marks('a'))?.['id-b'] && (await marks('b'))?.['id-a']) throw new Error('no locks');
      return lock('Krill')();
    },
    survivors: {
      find: async () => ({
        running: new Map(['a', 'b'].map((node) => [node, `id-${node}`])),
        absent: new Map([['c', 'id-c']]),
      }),
      countConnected: async (node: string) =>
        state.isAnswering
          ? copyCount
          : Promise.reject(new Error(`the agent on ${node} does not answer`)),
      list: treeAt,
      findDamaged: (node: string, files: readonly string[]) =>
        findDamagedFiles(files, bricks[node]),
      stopKrill: async () => undefined,
      change: async (node: string, change: BrickChange) => {
        if (state.changesLeft-- <= 0) throw new Error('killed');
        const replace = (order: unknown) => {
          log.push(`replace on ${node}`);
          return replaceOnBrick(order, { pack }, bricks[node]);
        };
        await changeBrick(JSON.parse(JSON.stringify(change)), replace, bricks[node]);
      },
    },
  };
  const lockCluster: SurvivorContext['lockCluster'] = ({ isLocal }) =>
    lock(isLocal ? 'this server' : 'cluster')();
  const context = { machine, log: () => undefined, lockCluster };
  const repair = (options: { mayRepair?: boolean; from?: Ip } = {}) =>
    repairSurvivors(context as unknown as SurvivorContext, { mayRepair: true, ...options });
  const contentOf = async (node: string) =>
    [...(await treeAt(node)).entries]
      .map(([path, { gfid, hash, rights }]) => `${path} ${gfid} ${hash} ${rights}`)
      .toSorted();
  return { a: bricks['a'] ?? '', b: bricks['b'] ?? '', log, state, repair, treeAt, contentOf };
}

const localFiles = (arbiter: string): Record<string, string> => ({
  [`${paths.local}/cluster.json`]: JSON.stringify(cluster),
  [`${paths.local}/settings.json`]: JSON.stringify({
    ...settings,
    storage: { ...settings.storage, ...(arbiter && { arbiter }) },
  }),
});

/** Each entry is reached by its GFID, and no link is left without an entry. */
async function expectSoundLinks(brick: string): Promise<void> {
  const { entries } = await parseTree(listBrick('tree', {}, brick));
  for (const [path, { gfid }] of entries)
    expect([path, statSync(gfidLinkOf(brick, gfid)).ino]).toEqual([
      path,
      statSync(join(brick, path)).ino,
    ]);
  const links = execFileSync('sh', ['-c', 'ls -d .glusterfs/??/??/*'], { cwd: brick });
  expect(String(links).trim().split('\n')).toHaveLength(
    new Set([...entries.values()].map(({ gfid }) => gfid)).size,
  );
}

testOnBrick('the sink becomes equal to the source while Krill is stopped', async () => {
  const { b, log, repair, contentOf } = survivorsOf(current, behind);
  const wanted = await contentOf('a');
  expect(await repair()).toMatchObject({ due: [], doubts: [], isSettled: true });
  expect([await contentOf('a'), await contentOf('b')]).toEqual([wanted, wanted]);
  await expectSoundLinks(b);
  expect(realpathSync(gfidLinkOf(b, gfidOf(4)))).toBe(join(realpathSync(b), 'krill/moved'));
  expect(log).toEqual(['hold cluster', 'hold Krill', 'replace on b', 'free Krill', 'free cluster']);

  const kept = execFileSync('grep', ['-rh', '', damagedDirOf(b)], { encoding: 'utf8' });
  expect(kept.trim().split('\n').toSorted()).toEqual(['deleted', 'moved along', 'older']);
  log.length = 0;
  expect(await repair()).toMatchObject({ repaired: [], isSettled: true });
  expect(log).toEqual([]);
});

testOnBrick('both bricks keep the repair pending for the absent one only', async () => {
  const survivors = survivorsOf(current, behind);
  await survivors.repair();
  for (const node of ['a', 'b'] as const)
    for (const [path, { marks, gfid }] of (await survivors.treeAt(node)).entries) {
      if (path === '.') continue;
      expect([path, Object.keys(marks)]).toEqual([path, ['id-c']]);
      expect(existsSync(join(indexOf(survivors[node], 'xattrop'), gfid))).toBe(true);
    }
});

testOnBrick('its own marks do not outlast a repair that began without any', async () => {
  const survivors = survivorsOf({ krill: { id: 1 }, 'krill/new': { id: 2 } }, { krill: { id: 1 } });
  await survivors.repair();
  for (const node of ['a', 'b'])
    expect(Object.keys((await survivors.treeAt(node)).entries.get('krill')?.marks ?? {})).toEqual([
      'id-c',
    ]);
});

testOnBrick.each([1, 2, 4])('a run that dies after change %i is finished', async (limit) => {
  const { state, repair, contentOf } = survivorsOf(current, behind);
  const wanted = await contentOf('a');
  state.changesLeft = limit;
  await expect(repair()).rejects.toThrow('killed');
  state.changesLeft = Number.POSITIVE_INFINITY;
  await repair();
  expect([await contentOf('a'), await contentOf('b')]).toEqual([wanted, wanted]);
});

testOnBrick('an arbiter gets names without content', async () => {
  const { b, repair } = survivorsOf(current, behind, { arbiter: 'b' });
  expect(await repair()).toMatchObject({ isSettled: true });
  expect(readFileSync(join(b, 'krill/replaced'), 'utf8')).toBe('');
});

testOnBrick.each([
  ['without a permit', 2, false],
  ['while a survivor reaches the third brick', 3, true],
])('nothing is changed or stopped %s', async (_name, copyCount, mayRepair) => {
  const { log, repair, contentOf } = survivorsOf(current, behind, { copyCount });
  const before = await contentOf('b');
  await repair({ mayRepair });
  expect([log, await contentOf('b')]).toEqual([[], before]);
});

testOnBrick(
  "the operator's choice of a brick that is behind orders a reissue first, and bars the absent one",
  async () => {
    const written = { 'krill/written': { id: 7, content: 'part' } };
    const mutual = { ...behind, ...written, krill: { id: 1, blames: 'id-a' } };
    const { log, repair, contentOf, treeAt } = survivorsOf(current, mutual);
    const wanted = await contentOf('b');
    expect((await repair())?.doubts[0]?.cause).toBe('each-lacks-changes');
    expect(log).toEqual([]);
    expect(await repair({ from: 'b' as Ip })).toMatchObject({
      losesChanges: true,
      isSettled: true,
    });
    expect(await contentOf('a')).toEqual(wanted);
    // The volume may refuse the first order, so another follows the repair.
    const order = `write ${onVolume.reissueOrder}`;
    expect(log.indexOf(order)).toBeLessThan(log.indexOf('hold Krill'));
    expect(log.slice(-4)).toEqual(['replace on a', order, 'free Krill', 'free cluster']);
    expect(await treeAt('a')).toMatchObject({
      generation: { barredNodes: ['c'] },
      record: { droppedGfids: [], isReissueDue: false },
    });
  },
);

testOnBrick(
  "the operator's choice holds if the bricks blame each other for Krill's locks",
  async () => {
    const guard = (id: number, blames: string): Tree => ({
      krill: { id: 1 },
      'krill/guard': { id: 2, blames },
      'krill/guard/lock.a': { id: 3, content: '' },
      'krill/guard/publishers.json': { id, content: `state ${id}` },
    });
    const { log, repair, contentOf } = survivorsOf(guard(4, 'id-b'), guard(5, 'id-a'));
    const wanted = await contentOf('b');
    expect(await repair({ from: 'b' as Ip })).toMatchObject({ isSettled: true });
    expect(await contentOf('a')).toEqual(wanted);
    expect(log.indexOf('hold Krill')).toBeLessThan(log.indexOf('replace on a'));
  },
);

testOnBrick("a cluster's lock that only the arbiter has up to date is not needed", async () => {
  const lock = { lock: { id: 1 }, 'lock/init-b': { id: 2, content: 'former holder' } };
  const ofArbiter = { ...lock, 'lock/init-b': { id: 2, content: '', blames: 'id-a' } };
  const { log, repair } = survivorsOf(lock, ofArbiter, { arbiter: 'b' });
  expect(await repair()).toMatchObject({ isSettled: true });
  expect(log[0]).toBe('hold this server');
});

/** The same ids in both trees, under random names: as after lost renames, creations and removals. */
function randomTree(seed: string): Tree {
  const random = seeded(seed);
  const tree: Record<string, Tree[string]> = {};
  const directories = ['krill/removed'];
  for (const id of random.shuffle([2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13]).slice(3)) {
    const path = `${random.pick(directories)}/${random.pick(['w', 'x', 'y', 'z'])}`;
    if (path in tree) continue;
    tree[path] = id % 3 === 0 ? { id } : { id, content: `file ${id}` };
    if (id % 3 === 0) directories.push(path);
  }
  return tree;
}

testOnBrick.each([1, 2, 3, 4])('any two trees become equal: seed %i', async (seed) => {
  const { b, repair, contentOf } = survivorsOf(
    {
      krill: { id: 1, blames: 'id-b' },
      'krill/removed': { id: 20, blames: 'id-b' },
      ...randomTree(`a${seed}`),
    },
    { krill: { id: 1 }, 'krill/removed': { id: 20 }, ...randomTree(`b${seed}`) },
  );
  const wanted = await contentOf('a');
  await repair();
  expect(await contentOf('b')).toEqual(wanted);
  await expectSoundLinks(b);
});

testOnBrick.each(['../outside', '.glusterfs/indices', '/etc'])('%s is refused', async (path) => {
  const change = {
    replacements: [{ path, found: gfidOf(1), wanted: null }],
    source: 'a',
    isForArbiter: false,
  };
  const pack = () => Promise.reject(new Error('not asked'));
  await expect(replaceOnBrick(change, { pack }, brickOnDisk({}))).rejects.toThrow(
    'no file of the volume',
  );
});

testOnBrick('nothing is changed while an agent does not say which bricks it reaches', async () => {
  const { log, state, repair } = survivorsOf(current, behind);
  state.isAnswering = false;
  await expect(repair()).rejects.toThrow('the agent on a does not answer');
  expect(log).toEqual([]);
});

testOnBrick('a listing says whether the first heal of its brick has finished', async () => {
  const { b, treeAt } = survivorsOf(current, behind);
  rmSync(completeFileOf(b));
  expect([(await treeAt('a')).isComplete, (await treeAt('b')).isComplete]).toEqual([true, false]);
});

testOnBrick('a source gets a lost key back, and no full heal of the keys is ordered', async () => {
  const keys = (blames?: string): Tree => ({
    krill: { id: 1 },
    'krill/data': { id: 2 },
    'krill/data/keys': { id: 3, ...(blames && { blames }) },
  });
  const { a, repair, contentOf, treeAt } = survivorsOf(
    { ...keys('id-b'), 'krill/data/keys/new': { id: 4, content: 'new' } },
    { ...keys(), 'krill/data/keys/old': { id: 5, content: 'old' } },
  );
  expect(await repair()).toMatchObject({ doubts: [], isSettled: true });
  expect(readFileSync(join(a, 'krill/data/keys/old'), 'utf8')).toBe('old');
  expect(await contentOf('b')).toEqual(await contentOf('a'));
  await expectSoundLinks(a);
  expect((await treeAt('a')).entries.get('krill/data/keys')?.marks).toEqual({});
  expect((await treeAt('b')).record.agreement?.stamps).toEqual({ a: { c: 0 }, b: { c: 0 } });
});

testOnBrick("a source's damaged key is repaired from the brick that it blames for it", async () => {
  const { id, text, damagedText } = newKey();
  const path = `krill/data/keys/${id}`;
  const keys: Tree = { krill: { id: 1 }, 'krill/data': { id: 2 }, 'krill/data/keys': { id: 3 } };
  const { a, b, repair } = survivorsOf(
    { ...keys, [path]: { id: 4, content: damagedText, blames: 'id-b' } },
    { ...keys, [path]: { id: 4, content: text } },
  );
  expect(await repair({ from: 'a' as Ip })).toMatchObject({ doubts: [], isSettled: true });
  expect([a, b].map((brick) => readFileSync(join(brick, path), 'utf8'))).toEqual([text, text]);
});

testOnBrick("GlusterFS's index shows that an unused CA was deleted, and not lost", async () => {
  const data: Tree = { krill: { id: 1 }, 'krill/data': { id: 2 } };
  const { a, b, repair } = survivorsOf(
    { ...data, 'krill/data/cas': { id: 3, blames: 'id-b' } },
    { ...data, 'krill/data/cas': { id: 3 }, 'krill/data/cas/a typo': { id: 4 } },
  );
  expect((await repair())?.doubts).toEqual([
    { path: 'krill/data/cas/a typo', cause: 'no-known-cause' },
  ]);
  const index = join(indexOf(a, 'entry-changes'), gfidOf(3));
  mkdirSync(index, { recursive: true });
  writeFileSync(join(index, 'a typo'), '');
  expect(await repair()).toMatchObject({ doubts: [], isSettled: true });
  expect(existsSync(join(b, 'krill/data/cas/a typo'))).toBe(false);
});

testOnBrick('copies are synchronous if Krill needs that', async () => {
  const { b, repair } = survivorsOf(current, behind);
  await synchronousDirectories(join(b, 'krill')).set();
  await repair();
  expect(await synchronousDirectories(join(b, 'krill/cas')).isSet()).toBe(true);
});
