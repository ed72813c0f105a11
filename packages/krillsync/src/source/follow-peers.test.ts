import { readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { element, manifest } from '@krillmanager/rrdp/testing/manifest';
import { RrdpRepository } from '@krillmanager/testkit';
import { fixedDelay } from '../barrier/barrier.ts';
import { accept, readHeld, readParkedHold } from '../checks/hold-files.ts';
import type { Setup } from '../setup.ts';
import { expectServes, uri } from '../testing/first-publication.ts';
import { makeCertificate } from '../testing/https-origin.ts';
import { type NodeOnDisk, notificationUri } from '../testing/node-on-disk.ts';
import { PeerScene, reportHealth, watchOnce } from '../testing/peer-scene.ts';
import { krillsync, stateDirOf } from '../testing/run-command.ts';
import { shownTime } from '../update/switch-over.ts';

let scene: PeerScene;
let repository: RrdpRepository;
let node: NodeOnDisk;
let peer: NodeOnDisk;

const maxRemoval = { percent: 20, least: 3 };
const timeOf = (each: NodeOnDisk) => shownTime(each.setup());

const runOnce = (changes: Partial<Setup>) => watchOnce(node, changes);
const follow = () => runOnce(scene.following(node));

function removeMuch(): void {
  for (let n = 0; n < 7; n += 1) repository.withdraw(uri(`own/${n}.roa`));
  repository.commit();
}

beforeEach(async () => {
  scene = new PeerScene();
  [node, peer] = [scene.node(), await scene.addPeer()];
  repository = new RrdpRepository({ dir: scene.sourceDir });
  for (let n = 0; n < 10; n += 1) repository.publish(uri(`own/${n}.roa`), `own${n}`.repeat(40));
  repository.commit();
  await Promise.all([node.update(), peer.update()]);
});

afterEach(() => scene.remove());

test("it serves each serial and a new session, with the peer's time", async () => {
  const changes = [
    () => repository.publish(uri('new.roa'), 'new').commit(),
    () => repository.resetSession().commit(),
  ];
  for (const change of changes) {
    change();
    await peer.update({ now: () => Date.now() + 100_000 });
    expect(await follow()).toBe('ok');
    expectServes(node, repository);
    expect(timeOf(node)).toBe(timeOf(peer));
  }
  // The barrier may date a version again.
  utimesSync(join(peer.rrdpDir, 'notification.xml'), 0, timeOf(peer) + 3);
  await follow();
  expect(timeOf(node)).toBe(timeOf(peer));
});

test("it connects from its node's address, because peers refuse any other", async () => {
  const eth0 = [
    { address: '127.0.69.80' },
    { address: '127.0.69.99' },
  ] as os.NetworkInterfaceInfo[];
  using _interfaces = jest.spyOn(os, 'networkInterfaces').mockReturnValue({ eth0 });
  expect(await follow()).toBe('ok');
  expect([...scene.callers]).toEqual(['127.0.69.99']);
});

test('it takes a file from another peer if the first has lost it', async () => {
  repository.publish(uri('new.roa'), 'new').commit();
  await Promise.all([peer.update(), (await scene.addPeer()).update()]);
  rmSync(join(peer.rrdpDir, peer.notification().snapshot.path));
  expect(await follow()).toBe('ok');
  expectServes(node, repository);
});

test('it does not copy from another follower, nor from a peer that has lost the volume', async () => {
  await follow();
  const ofFollower = JSON.parse(readFileSync(join(stateDirOf(node), 'health.json'), 'utf8'));
  const { session } = repository;
  repository.resetSession().commit();
  await peer.update();
  for (const health of [ofFollower, { sourceSeenAt: null }, { sourceSeenAt: '2020-01-01' }]) {
    reportHealth(peer, health);
    expect(await follow()).toContain('127.0.69.1: it does not read the volume');
  }
  expect(node.notification().session).toBe(session);
});

test('after a restart, it does not go back to the session of a slow peer', async () => {
  repository.resetSession().commit();
  await node.update();
  expect(await follow()).toContain('behind this node');
  expectServes(node, repository);
});

test("it trusts no TLS CA but the cluster's", async () => {
  const clusterCa = join(scene.root, 'other.pem');
  makeCertificate(join(scene.root, 'other.key'), clusterCa);
  const publicCas = getCACertificates();
  setDefaultCACertificates([readFileSync(scene.caFile, 'utf8')]);
  try {
    expect(await runOnce(scene.following(node, clusterCa))).toContain('not from a trusted TLS CA');
  } finally {
    setDefaultCACertificates(publicCas);
  }
});

test("it stays at a peer's hold beside a new node, and follows once that is accepted", async () => {
  removeMuch();
  for (const each of [node, peer]) {
    await expect(each.update({ maxRemoval })).rejects.toThrow(/^held/);
  }
  await (await scene.addPeer()).update({ maxRemoval });
  expect(await follow()).toBe('ok');
  expect(node.notification().serial).toBe(1);
  accept(stateDirOf(peer));
  await peer.update({ maxRemoval });
  await follow();
  expectServes(node, repository);
  expect(readParkedHold(stateDirOf(node))).toBeUndefined();
});

test('its own hold does not count while it finds no peer, and goes on with the volume', async () => {
  removeMuch();
  await runOnce({ maxRemoval });
  const note = readHeld(stateDirOf(node));
  writeFileSync(join(stateDirOf(peer), 'held.json'), '{}');
  expect(await follow()).toContain('its held.json cannot be read');
  expect(readHeld(stateDirOf(node))).toBeUndefined();
  expect(await runOnce({ maxRemoval })).toMatch(/^held/);
  expect(readHeld(stateDirOf(node))).toEqual(note);
});

test('back from an interim session, it holds the update in spite of an old acceptance', async () => {
  const renew = (ca: string, hour: string) =>
    repository.publish(
      uri(`${ca}/a.mft`),
      manifest(`20260102${hour}0000Z`, element(0xa0, Buffer.alloc(100))),
    );
  const usedUp = { session: repository.session, serial: 1, of: 99, removed: 90, points: [] };
  const onVolume = {
    maxRemoval: { ...maxRemoval, marginSeconds: 4 * 3600, passesRenewals: true },
    barrier: { ...fixedDelay(0), accepted: () => usedUp },
    now: () => Date.parse('2026-01-02T00:00Z'),
  };
  renew('own', '23');
  renew('brief', '03').commit();
  await peer.update(onVolume);
  renew('brief', '05');
  removeMuch();
  await expect(peer.update(onVolume)).rejects.toThrow(/^held/);
  expect(await follow()).toBe('ok');
  expect(node.notification().session).not.toBe(repository.session);
  expect(await runOnce(onVolume)).toMatch(/^held/);
  expect(node.notification()).toEqual(peer.notification());
});

test.each([
  ['--peer=a.example', 'takes an IP address'],
  ['--peer=127.0.0.1 --watch', 'needs --watch, --ca-file and one https source'],
  ['--peer=127.0.0.1 --watch --ca-file=/a --max-removal=20', 'excludes'],
])('%s is refused', async (words, message) => {
  const result = await krillsync(notificationUri.text, '-s', stateDirOf(node), ...words.split(' '));
  expect(result).toMatchObject({ code: 1, err: expect.stringContaining(`--peer ${message}`) });
});
