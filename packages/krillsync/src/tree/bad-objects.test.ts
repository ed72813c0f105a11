import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { objectMaxBytes } from '@krillmanager/rrdp/limits';
import { RrdpRepository } from '@krillmanager/testkit';
import { watch } from '../daemon/watch.ts';
import { badUris, good, object } from '../testing/bad-elements.ts';
import { expectServes, uri } from '../testing/first-publication.ts';
import { type NodeOnDisk, namesBelow } from '../testing/node-on-disk.ts';
import { krillsync, placesOf, stateDirOf } from '../testing/run-command.ts';
import type { Scene } from '../testing/scene.ts';
import { served } from '../testing/served.ts';

let scene: Scene;
let node: NodeOnDisk;
let repository: RrdpRepository;

beforeEach(async () => {
  ({ scene, node, repository } = await served((dir) =>
    new RrdpRepository({ dir }).publish(good, 'good').commit(),
  ));
});

afterEach(() => scene.remove());

const skipping = (everyMs = 0) => ({
  rsync: { dir: node.rsyncDir, includesHost: false, everyMs, skipsBad: true },
  maxRemoval: { percent: 100, least: 100, marginSeconds: undefined },
});
const deep = Array.from({ length: 25 }, (_, n) => `c/${n}${'/d'.repeat(50)}/x.roa`);

// Krill accepts each of these from a publisher.
test.each([
  ['a name that ends in a slash', ['c/x/'], 1],
  ['a name of 300 bytes', [`c/${'n'.repeat(300)}`], 1],
  ['a name of 10 kB', [`c/${'n'.repeat(10_000)}`], 1],
  ['a name of 2 MB', [`c/${'n'.repeat(2_000_000)}`], 1],
  ['70 directories', [`${'c/'.repeat(70)}x.roa`], 1],
  ['too many directories together', deep, 1],
  ['a file below a file', ['c/x', 'c/x/y.roa'], 1],
  ['a file in the place of a directory', ['c/x/y.roa', 'c/x'], 1],
  ['a little more than 20 MiB', ['c/x.roa'], objectMaxBytes + 1],
  ['24 MiB', ['c/x.roa'], objectMaxBytes * 1.2],
])("one publisher's object with %s does not stop the others", async (_what, names, bytes) => {
  for (const name of names) repository.publish(uri(name), Buffer.alloc(bytes));
  repository.publish(uri('other/0/new.roa'), 'new').commit();
  expect(await node.update(skipping(3600_000))).toMatchObject({ serial: 2, rsyncSerial: 1 });
  expect(await node.update(skipping())).toMatchObject({ serial: 2, rsyncSerial: 2 });
  expect(node.rsyncView().get('other/0/new.roa')).toBe('new');
  const verified = await krillsync(...placesOf(scene, node), '--verify', '--rsync-skip-bad');
  expect(verified).toMatchObject({ code: 0, err: '' });
  for (const name of names) repository.withdraw(uri(name));
  repository.commit();
  await node.update(skipping());
  expectServes(node, repository);
});

test('a URI that leads out of the tree is written nowhere', async () => {
  repository.resetSession().commit();
  const elements = [...badUris, good].map((each) => object(each));
  repository.writeSnapshot(repository.document('snapshot', elements));
  const { code, err } = await krillsync(...placesOf(scene, node), '--rsync-skip-bad');
  expect({ code, err }).toEqual({
    code: 0,
    err: expect.stringContaining(`lack ${badUris.length}`),
  });
  expect(node.rsyncView()).toEqual(new Map([['good.roa', 'ABC']]));
  expect(namesBelow(scene.root).filter((name) => name.includes('evil'))).toEqual([]);
});

test('a damaged snapshot is still refused', async () => {
  repository.resetSession().commit();
  repository.writeSnapshot(repository.document('snapshot', [object(good, 'QU!D')]));
  await expect(node.update(skipping())).rejects.toThrow('is not base64');
});

test('the daemon reports what it has skipped, and the modules', async () => {
  repository.publish('rsync://repo.example.net/members/good.roa', 'same path').commit();
  const stop = new AbortController();
  const setup = node.setup({ ...skipping(), listsModules: true, stop: stop.signal });
  const end = () => stop.abort();
  await watch(setup, { pollMs: 1, validityFound: end, failed: end });
  expect(JSON.parse(readFileSync(join(stateDirOf(node), 'health.json'), 'utf8'))).toMatchObject({
    modules: ['members', 'repo'],
    skipped: { count: 1, first: expect.stringContaining('good.roa') },
  });
});
