import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { createSetup } from '../command/create-setup.ts';
import { parseOptions } from '../command/options.ts';
import { threadLimits } from '../limits.ts';
import { expectServes, publishTen, uri } from '../testing/first-publication.ts';
import { HttpsOrigin } from '../testing/https-origin.ts';
import { type NodeOnDisk, notificationUri } from '../testing/node-on-disk.ts';
import { krillsync, stateDirOf } from '../testing/run-command.ts';
import { Scene } from '../testing/scene.ts';
import { ThreadPool } from '../tree/thread-pool.ts';

let scene: Scene;
let node: NodeOnDisk;
let repository: RrdpRepository;
let fast: HttpsOrigin;
let slow: HttpsOrigin;

type Damage = (text: string, response: ServerResponse) => unknown;

function answer(origin: HttpsOrigin, file: string, damage: Damage): void {
  origin.behaviour.intercept = ({ url = '' }, response) => {
    if (!url.includes(file)) return false;
    damage(readFileSync(join(scene.sourceDir, url.slice('/rrdp/'.length)), 'latin1'), response);
    return true;
  };
}

beforeEach(async () => {
  scene = new Scene();
  node = scene.node();
  repository = publishTen(new RrdpRepository({ dir: scene.sourceDir }));
  repository.publish(uri('new.roa'), 'ABC').commit();
  fast = await new HttpsOrigin(scene.sourceDir, scene.root).listen();
  slow = await new HttpsOrigin(scene.sourceDir, scene.root).listen();
  answer(slow, 'notification', (text, response) => setTimeout(() => response.end(text), 40));
});

afterEach(() => {
  fast.close();
  slow.close();
  scene.remove();
});

const argv = (origins = [fast, slow]) => [
  ...[notificationUri.text, '--insecure', `--state-dir=${stateDirOf(node)}`],
  ...origins.map(({ port }) => `--origin=https://127.0.0.1:${port}/rrdp/`),
];

async function sourceOf(origins?: HttpsOrigin[]) {
  const invocation = parseOptions(argv(origins), process);
  if (invocation.do !== 'once') throw new Error(invocation.do);
  const { log, stop } = node.setup();
  return (await createSetup(invocation.options, undefined, log, stop)).source;
}

const cutShort: Damage = (text, response) => response.end(text.slice(0, -30));
const altered: Damage = (text, response) => response.end(text.replace('QUJD', 'QUJE'));
const brokenOff: Damage = (text, response) =>
  response.write(text.slice(0, 200), () => response.destroy());
const wrongHash: Damage = (text, response) =>
  response.end(text.replace(/hash="\w+"/, `hash="${'0'.repeat(64)}"`));

test.each([
  ['snapshot', 'is cut short', cutShort],
  ['snapshot', 'breaks off', brokenOff],
  ['delta', 'has a wrong byte', altered],
  ['notification', 'is cut short', cutShort],
  ['notification', 'names a wrong hash', wrongHash],
])("if the fastest origin's %s %s, another origin gives it", async (file, _how, damage) => {
  answer(fast, file, damage);
  expect(await node.update({ source: await sourceOf() })).toMatchObject({ deltas: 1 });
  expectServes(node, repository);
});

test('nothing that threads have written from a damaged snapshot reaches rsync', async () => {
  for (let n = 0; n < 100; n += 1) repository.publish(uri(`z/${n}.roa`), randomBytes(2000));
  repository.commit();
  answer(fast, 'snapshot', altered);
  const limits = { ...threadLimits, snapshotBytes: 1000, pieceBytes: 1000 };
  await node.update({ source: await sourceOf(), pool: new ThreadPool(node.setup().stop, limits) });
  expectServes(node, repository);
});

test('an origin with a damaged file is asked last, but is still asked', async () => {
  const source = await sourceOf();
  answer(fast, 'snapshot', cutShort);
  await node.update({ source });
  expect(fast.answers.join()).not.toContain('delta');
  delete fast.behaviour.intercept;
  answer(slow, 'snapshot', cutShort);
  repository.publish(uri('new.roa'), 'next').commit();
  await node.update({ source });
  expectServes(node, repository);
});

test('if all origins have a damaged snapshot, the error names it', async () => {
  for (const origin of [fast, slow]) answer(origin, 'snapshot', cutShort);
  await expect(node.update({ source: await sourceOf() })).rejects.toThrow(/snapshot.* has hash/);
});

test('a delta that could not be fetched for a moment is offered afterwards', async () => {
  const source = await sourceOf([fast]);
  answer(fast, 'delta', (_text, response) => response.writeHead(403).end());
  expect(await node.update({ source })).toMatchObject({ deltas: 0 });
  delete fast.behaviour.intercept;
  expect(await node.update({ source })).toMatchObject({ deltas: 1 });
});

test('a snapshot that looks like a gzip bomb is fetched without compression', async () => {
  repository.publish(uri('zeros.roa'), Buffer.alloc(2_000_000)).commit();
  fast.behaviour.intercept = ({ headers }) => {
    fast.behaviour.gzip = headers['accept-encoding'] === 'gzip';
    return false;
  };
  expect(await node.update({ source: await sourceOf([fast]) })).toMatchObject({ serial: 3 });
});

test('a dry run lists the rsync modules of an intact snapshot', async () => {
  repository.publish('rsync://repo.example.net/members/m1/b.roa', 'b').commit();
  answer(fast, 'snapshot', (text, response) => response.end(text.replace('members', 'mumbers')));
  const { out } = await krillsync(...argv(), '--dry-run', '--list-modules', '--json');
  expect(JSON.parse(out)).toMatchObject({ modules: ['members', 'repo'] });
});
