import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import type { Log } from '../command/log.ts';
import { badUris, good, object } from '../testing/bad-elements.ts';
import { expectServes } from '../testing/first-publication.ts';
import { type NodeOnDisk, namesBelow } from '../testing/node-on-disk.ts';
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

describe('a delta', () => {
  /**
   * The delta must be left out with a warning and nothing written outside. The snapshot must be
   * served, and the next valid serial must work.
   */
  async function expectLeftOut(reason: string): Promise<void> {
    const warnings: string[] = [];
    const log: Log = { error() {}, warn: (text) => warnings.push(text), info() {}, debug() {} };
    expect(await node.update({ log })).toMatchObject({ result: 'updated', deltas: 0 });
    expect(warnings.join()).toContain(reason);
    expect(scene.names()).toEqual(['node', 'source']);
    expect(namesBelow(scene.root).filter((name) => name.includes('evil'))).toEqual([]);
    expectServes(node, repository);
    warnings.length = 0;
    expect(await node.update({ log })).toMatchObject({ result: 'unchanged' });
    repository.publish(good, 'better').commit();
    expect(await node.update({ log })).toMatchObject({ serial: 3, deltas: 1 });
    expect(warnings).toEqual([]);
    expectServes(node, repository);
  }

  const other = `rsync://repo.example.net/repo/other.roa`;
  const zeros = '0'.repeat(64);
  test.each([
    ...badUris.map((uri) => [JSON.stringify(uri), object(uri)] as const),
    ['"rsync://h/m/../evil.roa"', `<withdraw uri="rsync://h/m/../evil.roa" hash="${zeros}"/>`],
    ['unknown element <evil>', '<evil/>'],
    ['hash is not 64', `<withdraw uri="${good}" hash="12"/>`],
    ['"hash" is missing', `<withdraw uri="${good}"/>`],
    ['text in the withdrawal', `<withdraw uri="${good}" hash="${zeros}">QUJD</withdraw>`],
    ['is not base64', object(other, 'Q')],
  ])('that is not sound, %s, is left out', async (reason, element) => {
    repository.publish(good, 'other').commit();
    repository.writeDelta(repository.document('delta', [element]));
    await expectLeftOut(reason);
  });

  test('that has one object too many leads to the snapshot', async () => {
    repository.publish(good, 'other').commit();
    const delta = readFileSync(join(scene.sourceDir, repository.paths[1] ?? ''), 'latin1');
    repository.writeDelta(delta.replace('</delta>', `${object(other)}</delta>`));
    expect(await node.update()).toMatchObject({ result: 'updated', tree: 'snapshot' });
    expectServes(node, repository);
  });

  test('that is not there is left out', async () => {
    repository.publish(good, 'other').commit();
    const path = join(scene.sourceDir, repository.paths[1] ?? '');
    renameSync(path, `${path}.away`);
    expect(await node.update()).toMatchObject({ result: 'updated', deltas: 0 });
    expectServes(node, repository);
    renameSync(`${path}.away`, path);
    expect(await node.update()).toMatchObject({ result: 'updated', deltas: 1 });
  });

  test.each([
    ['replaces what is not there', `<publish uri="${other}" hash="${zeros}">QUJD</publish>`],
    ['replaces other content', `<publish uri="${good}" hash="${zeros}">QUJD</publish>`],
    ['publishes what is there', object(good)],
    ['withdraws what is not there', `<withdraw uri="${other}" hash="${zeros}"/>`],
    ['withdraws other content', `<withdraw uri="${good}" hash="${zeros}"/>`],
    ['leaves out two objects', ''],
    ['publishes below a file', object(`${good}/evil`)],
  ])('that does not fit, because it %s, leads to the snapshot', async (_, element) => {
    repository
      .publish(good, 'other')
      .publish('rsync://repo.example.net/repo/new.roa', 'n')
      .commit();
    repository.writeDelta(repository.document('delta', [element]));
    expect(await node.update()).toMatchObject({ result: 'updated', tree: 'snapshot' });
    expectServes(node, repository);
  });
});

describe('a path that changes between a file and a directory', () => {
  const base = 'rsync://repo.example.net/repo/';
  const changes = [
    ['x', 'x/a.roa'],
    ['x.roa', 'x.roa/y/a.roa'],
    ['x/a.roa', 'x'],
    ['x.roa/a.roa', 'x.roa'],
  ];

  test.each(changes)('in one delta, %s to %s, is in no offered delta', async (from, to) => {
    repository.publish(base + from, 'a').commit();
    expect(await node.update()).toMatchObject({ deltas: 1 });
    repository
      .withdraw(base + from)
      .publish(base + to, 'b')
      .commit();
    expect(await node.update()).toMatchObject({ serial: 3, deltas: 0 });
    expectServes(node, repository);
    expect(await node.update()).toMatchObject({ result: 'unchanged' });
    repository.publish(base + to, 'c').commit();
    expect(await node.update()).toMatchObject({ serial: 4, deltas: 1 });
  });

  test.each(changes)(
    'over several, %s to %s, leaves those after the withdrawal',
    async (from, to) => {
      repository.publish(base + from, 'a').commit();
      repository.withdraw(base + from).commit();
      repository.publish(`${base}xy/a.roa`, 'b').commit();
      expect(await node.update()).toMatchObject({ deltas: 3 });
      repository.publish(base + to, 'b').commit();
      expect(await node.update()).toMatchObject({ serial: 5, deltas: 2 });
      expectServes(node, repository);
    },
  );
});
