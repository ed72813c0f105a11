import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { manifest } from '@krillmanager/rrdp/testing/manifest';
import { RrdpRepository } from '@krillmanager/testkit';
import { expectServes, publishTen, uri } from '../testing/first-publication.ts';
import type { NodeOnDisk } from '../testing/node-on-disk.ts';
import { krillsync, placesOf, stateDirOf } from '../testing/run-command.ts';
import { Scene } from '../testing/scene.ts';

let scene: Scene;
let node: NodeOnDisk;
let repository: RrdpRepository;
let warnings: string[];

const fourHours = 4 * 3600;
const log = { error() {}, warn: (line: string) => warnings.push(line), info() {}, debug() {} };

const updateAt = (time: string, marginSeconds: number | null = fourHours) =>
  node.update({
    maxRemoval: { percent: 20, least: 1, marginSeconds: marginSeconds ?? undefined },
    now: () => Date.parse(time),
    log,
  });

const heldNote = () => JSON.parse(readFileSync(join(stateDirOf(node), 'held.json'), 'utf8'));

beforeEach(async () => {
  scene = new Scene();
  node = scene.node();
  warnings = [];
  repository = new RrdpRepository({ dir: scene.sourceDir });
  repository.publish(uri('gone/a.mft'), manifest('20260101000000Z'));
  repository.publish(uri('other/b.mft'), manifest('20260102120000Z'));
  repository.publish(uri('ca/c.mft'), manifest('20260103000000Z'));
  publishTen(repository);
  await updateAt('2026-01-02T00:00:00Z');
  for (let n = 0; n < 5; n += 1) repository.withdraw(uri(`ca/${n}.roa`));
  repository.commit();
});

afterEach(() => scene.remove());

test('a hold ends before the first manifest of any CA expires, and says when', async () => {
  const held = /^held until 2026-01-02T08:00:00.000Z: .* would remove 5 of 13/;
  await expect(updateAt('2026-01-02T01:00:00Z')).rejects.toThrow(held);
  expect(heldNote()).toMatchObject({
    expiresAt: '2026-01-02T12:00:00.000Z',
    endsAt: '2026-01-02T08:00:00.000Z',
  });
  repository.publish(uri('other/b.mft'), manifest('20260103120000Z')).commit();
  await expect(updateAt('2026-01-02T07:59:59Z')).rejects.toThrow(held);
  expect(heldNote()).toMatchObject({ serial: 3, since: '2026-01-02T01:00:00.000Z' });
  await updateAt('2026-01-02T08:00:00Z');
  expectServes(node, repository);
  expect(warnings).toEqual([expect.stringMatching(/^published without --accept, because served/)]);
});

test('it also ends if krillsync did not run until that manifest had expired', async () => {
  await expect(updateAt('2026-01-02T01:00:00Z')).rejects.toThrow('held until');
  await updateAt('2026-01-02T13:00:00Z');
  expectServes(node, repository);
});

test('nothing is held if all served content has expired', async () => {
  await updateAt('2026-02-01T00:00:00Z');
  expectServes(node, repository);
});

test('without a margin, a hold does not end', async () => {
  await expect(updateAt('2026-02-01T00:00:00Z', null)).rejects.toThrow(/^held: /);
});

test('--hold-margin sets it, and needs --max-removal', async () => {
  const run = (...more: readonly string[]) => krillsync(...placesOf(scene, node), ...more);
  expect(await run('--hold-margin', '60')).toMatchObject({
    code: 1,
    err: expect.stringContaining('--hold-margin needs --max-removal'),
  });
  expect(await run('--max-removal', '20')).toMatchObject({ code: 1 });
  expect(await run('--max-removal', '20', '--hold-margin', '60')).toMatchObject({ code: 0 });
});
