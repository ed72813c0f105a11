import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { counts, isFull, RrdpRepository } from '@krillmanager/testkit';
import { NodeOnDisk, namesBelow } from '../testing/node-on-disk.ts';
import { byPath, byUri, Scene } from '../testing/scene.ts';
import { type Call, changesBelow, killAt } from '../testing/strace.ts';

// Each call takes one process. Only a long run tries all of them.
const program = fileURLToPath(new URL('../testing/update-program.ts', import.meta.url));

/** All runs share the compiled sources. */
const compiled = new Scene();
afterAll(() => compiled.remove());

const uri = (n: number): string => `rsync://repo.example.net/repo/ca${n % 3}/${n % 2}/${n}.roa`;

const change = (repository: RrdpRepository): void =>
  void repository.publish(uri(0), 'new').withdraw(uri(1)).publish(uri(90), 'more').commit();

interface Case {
  readonly update: string;
  /** A call that proves which way of making a tree was used. */
  readonly shows: RegExp;
  readonly prepare?: (repository: RrdpRepository, node: NodeOnDisk) => Promise<unknown>;
  readonly news?: (repository: RrdpRepository) => void;
}

const cases: readonly Case[] = [
  { update: 'the first one', shows: /^openat rsync\/.krillsync-tree\/ca0\/0\/6.roa$/ },
  {
    update: 'one by deltas, on links of the live tree',
    shows: /^link(at)? rsync\/session_[-0-9a-f]+_serial_1\/.\/ca0\/0\/6.roa$/,
    prepare: (_, node) => node.update(),
    news: change,
  },
  {
    update: 'one by deltas, on an old tree',
    shows: /^rename(at2?)? rsync\/session_[-0-9a-f]+_serial_1$/,
    prepare: async (repository, node) => {
      await node.update();
      repository.publish(uri(0), 'other').publish(uri(91), 'more').commit();
      await node.update();
    },
    news: change,
  },
  {
    update: 'one by a snapshot, over another session',
    shows: /^openat rsync\/.krillsync-tree\/ca0\/0\/6.roa$/,
    prepare: (_, node) => node.update(),
    news: (repository) => {
      repository.resetSession();
      change(repository);
    },
  },
];

/** Everything that clients get. Undefined before the first update. */
const served = (node: NodeOnDisk) => ({
  rrdp: existsSync(join(node.rrdpDir, 'notification.xml')) ? node.rrdpView() : undefined,
  rsync: existsSync(join(node.rsyncDir, 'current')) ? node.rsyncView() : undefined,
});

const published = ({ objects }: RrdpRepository) => ({
  rrdp: byUri(objects),
  rsync: byPath(objects),
});

// Uses our threads, because strace sees all their calls. Calls that only read are not tested: a
// kill there leaves the same files as a kill at the next call that changes something.
describe.each(cases)('an update that is killed: $update', ({ shows, prepare, news }) => {
  const scene = new Scene();
  const repository = new RrdpRepository({ dir: scene.sourceDir, keepOldSnapshots: true });
  const before = scene.node('before');
  const env = {
    ...process.env,
    NODE_OPTIONS: '',
    NODE_COMPILE_CACHE: compiled.root,
    // Node's own thread pool has one thread, so that the same thread makes the same calls each
    // time.
    UV_THREADPOOL_SIZE: '1',
  };
  const updateOf = (root: string) =>
    [process.execPath, program, root, scene.sourceDir] as [string, ...string[]];
  let calls: readonly Call[];

  beforeAll(async () => {
    for (let n = 0; n < 12; n += 1) repository.publish(uri(n), `object ${n}`);
    repository.commit();
    await prepare?.(repository, before);
    news?.(repository);
    calls = await changesBelow(copy('whole'), updateOf(join(scene.root, 'whole')), env);
  });

  afterAll(() => scene.remove());

  function copy(name: string): string {
    const root = join(scene.root, name);
    mkdirSync(root);
    const how = { recursive: true, verbatimSymlinks: true, preserveTimestamps: true };
    cpSync(before.root, root, how);
    return root;
  }

  async function killed(call: Call, at: number): Promise<void> {
    const root = copy(`killed-${at}`);
    const node = new NodeOnDisk(root, scene.sourceDir);
    const was = served(node);
    const isKilled = await killAt(root, call, updateOf(root), env);
    expect({ call, isKilled }).toEqual({ call, isKilled: true });
    const is = served(node);
    const will = published(repository);
    expect([was.rrdp, will.rrdp]).toContainEqual(is.rrdp);
    expect([was.rsync, will.rsync]).toContainEqual(is.rsync);
    await node.update();
    expect(served(node)).toEqual(will);
    expect(namesBelow(root).filter((name) => name.includes('.krillsync'))).toEqual([]);
    rmSync(root, { recursive: true });
  }

  test('leaves a complete state, and the next run finishes it, for every system call', async () => {
    expect(calls.map(({ name, path }) => `${name} ${path}`)).toContainEqual(
      expect.stringMatching(shows),
    );
    const step = Math.ceil(calls.length / counts.killedCalls) || 1;
    const points = [...calls.entries()].filter(([at]) => at % step === 0);
    for (let at = 0; at < points.length; at += 2) {
      await Promise.all(points.slice(at, at + 2).map(([n, call]) => killed(call, n)));
    }
    if (isFull) process.stdout.write(`killed at ${points.length} calls\n`);
  }, 900_000);
});
