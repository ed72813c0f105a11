import { readFileSync, rmSync, truncateSync } from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { element, manifest } from '@krillmanager/rrdp/testing/manifest';
import { RrdpRepository } from '@krillmanager/testkit';
import { fixedDelay } from '../barrier/barrier.ts';
import { accept, readHeld } from '../checks/hold-files.ts';
import type { Health } from '../daemon/health.ts';
import { followLimits } from '../limits.ts';
import type { Setup } from '../setup.ts';
import { expectServes, uri } from '../testing/first-publication.ts';
import { type NodeOnDisk, notificationUri } from '../testing/node-on-disk.ts';
import { PeerScene, reportHealth, watchOnce } from '../testing/peer-scene.ts';
import { krillsync, stateDirOf } from '../testing/run-command.ts';
import { directorySource } from './directory-source.ts';

let scene: PeerScene;
let repository: RrdpRepository;
let node: NodeOnDisk;
let peer: NodeOnDisk;
let clockMs: number;

const maxRemoval = { percent: 20, least: 3 };
const { maxSilenceMs } = followLimits;

/** A node's daemon with the volume. It asks the peers that exist now. */
const daemonOptions = (): Partial<Setup> => ({
  maxRemoval,
  holdPeers: scene.holdPeers(node, () => clockMs),
});
const run = (options = daemonOptions()) => watchOnce(node, options);
const healthOf = (each: NodeOnDisk): Health =>
  JSON.parse(readFileSync(join(stateDirOf(each), 'health.json'), 'utf8'));
const snapshotOf = (each: NodeOnDisk) => join(each.rrdpDir, each.notification().snapshot.path);

/** Runs the daemon again after each half of the time for which it waits. @returns its last result */
async function runFor(ms: number, options: Partial<Setup>): Promise<string> {
  for (const endMs = clockMs + ms; clockMs < endMs; clockMs += maxSilenceMs / 2) await run(options);
  return run(options);
}

function removeMuch(): void {
  for (let n = 0; n < 7; n += 1) repository.withdraw(uri(`own/${n}.roa`));
  repository.commit();
}

async function holdOnPeer(): Promise<void> {
  await peer.update();
  removeMuch();
  await expect(peer.update({ maxRemoval })).rejects.toThrow(/^held/);
}

function expectSameHold(): void {
  expect(node.notification()).toEqual(peer.notification());
  expect(node.rrdpView()).toEqual(peer.rrdpView());
  expect(node.rsyncView()).toEqual(peer.rsyncView());
  expect(readHeld(stateDirOf(node))).toEqual(readHeld(stateDirOf(peer)));
}

beforeEach(async () => {
  clockMs = 0;
  scene = new PeerScene();
  [node, peer] = [scene.node(), await scene.addPeer()];
  repository = new RrdpRepository({ dir: scene.sourceDir });
  for (let n = 0; n < 10; n += 1) repository.publish(uri(`own/${n}.roa`), `own${n}`.repeat(40));
  repository.commit();
});

afterEach(() => scene.remove());

describe('during a hold', () => {
  test('a new node serves and holds what its peer does, until the update is accepted', async () => {
    await holdOnPeer();
    expect(await run()).toMatch(/^held/);
    expectSameHold();
    expect(healthOf(node)).toMatchObject({ session: repository.session, serial: 1 });
    accept(stateDirOf(node));
    expect(await run()).toBe('ok');
    expectServes(node, repository);
  });

  test.each<[string, () => void]>([
    ['its whole directory', () => rmSync(node.root, { recursive: true })],
    ['its RRDP files', () => rmSync(node.rrdpDir, { recursive: true })],
    ['its snapshot', () => rmSync(snapshotOf(node))],
    ['the end of its snapshot', () => truncateSync(snapshotOf(node), 200)],
    ['its notification', () => truncateSync(join(node.rrdpDir, 'notification.xml'))],
  ])('a node that has lost %s goes on holding', async (_what, lose) => {
    await node.update();
    await holdOnPeer();
    expect(await run()).toMatch(/^held/);
    lose();
    expect(await run()).toMatch(/^held/);
    expectSameHold();
  });

  test('a node that loses its files in the middle of an update publishes nothing', async () => {
    await node.update();
    await holdOnPeer();
    const volume = directorySource(scene.sourceDir);
    const open = (path: string) => {
      rmSync(join(node.rrdpDir, 'notification.xml'), { force: true });
      return volume.open(path);
    };
    expect(await run({ ...daemonOptions(), source: { ...volume, open } })).toContain('are gone');
    expect(await run()).toMatch(/^held/);
    expectSameHold();
  });

  test('it does not copy a peer that has published the update, as a new node of 1.6.0 does', async () => {
    await holdOnPeer();
    await (await scene.addPeer()).update({ maxRemoval });
    expect(await run()).toMatch(/^held/);
    expectSameHold();
  });

  test("it holds although the peer's krillsync has not seen the update", async () => {
    await peer.update();
    reportHealth(peer, { sourceSeenAt: null });
    removeMuch();
    expect(await run()).toMatch(/^held/);
    expect(node.rrdpView()).toEqual(peer.rrdpView());
  });

  test('it takes over an interim session, and no acceptance that is used up ends it', async () => {
    const renew = (ca: string, hour: string) =>
      repository.publish(
        uri(`${ca}/a.mft`),
        manifest(`20260102${hour}0000Z`, element(0xa0, Buffer.alloc(100))),
      );
    const usedUp = { session: repository.session, serial: 1, of: 99, removed: 90, points: [] };
    const withInterim = {
      maxRemoval: { ...maxRemoval, marginSeconds: 4 * 3600, passesRenewals: true },
      barrier: { ...fixedDelay(0), accepted: () => usedUp },
      now: () => Date.parse('2026-01-02T00:00Z'),
    };
    renew('own', '23');
    renew('brief', '03').commit();
    await peer.update(withInterim);
    renew('brief', '05');
    removeMuch();
    await expect(peer.update(withInterim)).rejects.toThrow(/^held/);
    expect(await run({ ...daemonOptions(), ...withInterim })).toMatch(/^held/);
    expect(node.notification().session).not.toBe(repository.session);
    expectSameHold();
  });

  test('it waits for as long as its peers do not admit its address', async () => {
    await holdOnPeer();
    const options = daemonOptions();
    scene.admitsCallers = false;
    expect(await runFor(3 * maxSilenceMs, options)).toContain('answers 403');
    scene.admitsCallers = true;
    expect(await run(options)).toMatch(/^held/);
    expectSameHold();
  });

  test('it waits for as long as it cannot copy a peer that holds', async () => {
    await holdOnPeer();
    const options = daemonOptions();
    rmSync(snapshotOf(peer));
    expect(await runFor(3 * maxSilenceMs, options)).toContain('answers 404');
    accept(stateDirOf(peer));
    await peer.update({ maxRemoval });
    expect(await run(options)).toBe('ok');
    expectServes(node, repository);
  });
});

describe('without a hold', () => {
  test('a new node serves the source at once, also beside a peer that is down or behind', async () => {
    await peer.update();
    repository.publish(uri('new.roa'), 'new').commit();
    expect(await run()).toBe('ok');
    expectServes(node, repository);
  });

  test('a node with content asks no peer', async () => {
    await node.update();
    repository.publish(uri('new.roa'), 'new').commit();
    expect(await run()).toBe('ok');
    expect([...scene.callers]).toEqual([]);
    expect(healthOf(node).emptyAt).toBeUndefined();
  });

  test('it publishes at once if no other node has content, as in a new or restored cluster', async () => {
    const eth0 = [{ address: PeerScene.downAddress }] as os.NetworkInterfaceInfo[];
    using _interfaces = jest.spyOn(os, 'networkInterfaces').mockReturnValue({ eth0 });
    expect(await run()).toBe('ok');
    expectServes(node, repository);
  });

  test.each<[string, () => unknown]>([
    ['is down', () => {}],
    ['has lost its files', () => peer.update().then(() => rmSync(snapshotOf(peer)))],
  ])('it publishes after a minute if the only peer that may have content %s', async (_, make) => {
    await make();
    const options = daemonOptions();
    expect(await runFor(maxSilenceMs / 2, options)).toMatch(/^nothing is served yet/);
    clockMs = maxSilenceMs;
    expect(await run(options)).toBe('ok');
    expectServes(node, repository);
  });

  test('that minute begins again after a time in which it could not ask', async () => {
    const options = daemonOptions();
    await run(options);
    clockMs += 10 * maxSilenceMs;
    expect(await run(options)).toMatch(/^nothing is served yet/);
  });
});

test('health.json says when the node had nothing to compare with, also after a restart', async () => {
  await peer.update();
  await run({ ...daemonOptions(), now: () => Date.parse('2026-01-02T00:00Z') });
  await run();
  expect(healthOf(node).emptyAt).toBe('2026-01-02T00:00:00.000Z');
});

const valid = '--hold-peer=127.0.0.1 --hold-peer-uri=https://a.example/ --watch --ca-file=/a';

test.each([
  [`${valid} --max-removal=20 --hold-peer=a.example`, '--hold-peer takes an IP address'],
  [valid, '--hold-peer needs --hold-peer-uri, --max-removal, --watch and --ca-file'],
  [`${valid} --max-removal=20 --hold-peer-uri=http://a.example/`, 'is not an https URI'],
  ['--hold-peer-uri=https://a.example/', '--hold-peer-uri needs --hold-peer'],
])('%s is refused', async (words, message) => {
  const result = await krillsync(notificationUri.text, '-s', stateDirOf(node), ...words.split(' '));
  expect(result).toMatchObject({ code: 1, err: expect.stringContaining(message) });
});
