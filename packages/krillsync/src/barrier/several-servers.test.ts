import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { waitUntil } from '@krillmanager/testkit/until';
import { runKrillsync } from '../command/command.ts';
import { expectServes, uri } from '../testing/first-publication.ts';
import { type NodeOnDisk, notificationUri } from '../testing/node-on-disk.ts';
import { Scene } from '../testing/scene.ts';

const names = ['a', 'b', 'c'];
const silent = { write: () => true };

let scene: Scene;
let repository: RrdpRepository;
let barrierDir: string;
let servers: { node: NodeOnDisk; stop: AbortController; ended: Promise<number> }[];

function start(name: string, rsyncInterval = '0') {
  const node = scene.node(name);
  const stop = new AbortController();
  const options = [
    ['--source-uri-base', scene.sourceDir],
    ['--state-dir', join(node.root, 'state')],
    ['--rrdp-dir', node.rrdpDir],
    ['--rsync-dir', node.rsyncDir],
    ['--barrier-dir', barrierDir],
    ['--barrier-name', name],
    ['--barrier-deadline', '60'],
    ['--max-removal', '20'],
    ['--max-removal-least', '10'],
    ['--rsync-interval', rsyncInterval],
  ];
  const argv = [notificationUri.text, ...options.flat(), '--watch', '-q', '-q'];
  const ended = runKrillsync(argv, { stdout: silent, stderr: silent, stop: stop.signal });
  return { node, stop, ended };
}

beforeEach(async () => {
  scene = new Scene();
  barrierDir = join(scene.root, 'barrier');
  mkdirSync(barrierDir);
  repository = new RrdpRepository({ dir: scene.sourceDir });
  for (let i = 0; i < 40; i += 1) repository.publish(uri(`ca/${i}.roa`), String(i));
  repository.commit();
  servers = names.map((name) => start(name));
  await waitUntil(() => servers.every(({ node }) => shows(node)));
  await waitUntil(() => readdirSync(barrierDir).length === names.length);
});

afterEach(async () => {
  for (const { stop } of servers) stop.abort();
  await Promise.all(servers.map(({ ended }) => ended));
  scene.remove();
});

function shows(node: NodeOnDisk): boolean {
  try {
    const { session, serial } = node.notification();
    return session === repository.session && serial === repository.serial;
  } catch {
    return false;
  }
}

const times = (): readonly number[] =>
  servers.map(({ node }) => statSync(join(node.rrdpDir, 'notification.xml')).mtimeMs);

/** On a busy machine, a server may show a version a second later than the others. */
async function agreedTime(): Promise<number> {
  await waitUntil(() => new Set(times()).size === 1);
  return times()[0] ?? 0;
}

test('show every serial, with the same time, and each serial with a later one', async () => {
  const shown = [await agreedTime()];
  for (let i = 0; i < 4; i += 1) {
    repository.publish(uri(`ca/new${i}.roa`), 'new').commit();
    await waitUntil(() => servers.every(({ node }) => shows(node)));
    shown.push(await agreedTime());
  }
  expect(shown).toEqual([...new Set(shown)].toSorted((x, y) => x - y));
  for (const { node } of servers) expectServes(node, repository);
});

test('all take the time of a server that shows a serial late', async () => {
  const [away] = servers;
  if (!away) throw new Error('no server');
  away.stop.abort();
  await away.ended;
  for (let i = 0; i < 3; i += 1) {
    repository.publish(uri(`ca/new${i}.roa`), 'new').commit();
    await waitUntil(() => servers.slice(1).every(({ node }) => shows(node)));
  }
  await waitUntil(() => Date.now() > Math.max(...times()));
  const behindUntil = Date.now();
  servers[0] = start('a');
  await waitUntil(() => servers.every(({ node }) => shows(node)));
  expect(await agreedTime()).toBeGreaterThan(behindUntil);
});

test('rsync does not wait for its interval if an operator waits for the version', async () => {
  const slow = start('d', '3600');
  servers.push(slow);
  await waitUntil(() => shows(slow.node));
  repository.publish(uri('ca/new.roa'), 'new').commit();
  await waitUntil(() => shows(slow.node));
  expect(slow.node.rsyncView().has('ca/new.roa')).toBe(false);
  writeFileSync(join(barrierDir, `awaited~${repository.session}~${repository.serial}`), '');
  await waitUntil(() => slow.node.rsyncView().has('ca/new.roa'));
  expectServes(slow.node, repository);
});

test('all hold a mass removal, and publish it together after it was accepted', async () => {
  const before = repository.serial;
  for (let i = 0; i < 20; i += 1) repository.withdraw(uri(`ca/${i}.roa`));
  repository.commit();
  const held = ({ node }: { node: NodeOnDisk }) => join(node.root, 'state', 'held.json');
  const isHeld = (server: { node: NodeOnDisk }): boolean => {
    try {
      return JSON.parse(readFileSync(held(server), 'utf8')).serial === repository.serial;
    } catch {
      return false;
    }
  };
  await waitUntil(() => servers.every(isHeld));
  for (const { node } of servers) expect(node.notification().serial).toBe(before);
  const [first] = servers;
  if (!first) throw new Error('no server');
  writeFileSync(join(barrierDir, 'accepted.json'), readFileSync(held(first)));
  await waitUntil(() => servers.every(({ node }) => shows(node)));
  for (const { node } of servers) expectServes(node, repository);
  // The note is removed after clients get the version.
  await waitUntil(() => !servers.some(isHeld));
});
