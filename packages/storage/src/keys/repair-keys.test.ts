/** What the model of bricks does not have: the lock, events and Krill's restart. */
import { expect, test } from '@jest/globals';
import { type KrillKey, krillUid, paths, rootOnly } from '@krillmanager/core';
import { cluster, settings } from '@krillmanager/core/testing/three-nodes';
import { localStore } from '@krillmanager/host';
import { newKey } from '@krillmanager/krill-data/testing/sample-keys';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { keyStore } from './key-store.ts';
import { type KeyContext, repairKeys } from './repair-keys.ts';

const [key, formerKey] = [newKey(), newKey()];
const keyFile = `krill/data/keys/${key.id}`;

/** Krill uses one key, which the brick lacks. The store has it, and a key from before a restore. */
async function nodeWithout(owner: KrillKey['owner'], { stopped = false, isStored = true } = {}) {
  const [local, volume] = [new FakeHostFiles(), new FakeHostFiles()];
  await localStore(local).save(cluster, { ...settings, ...(stopped && { stopped }) });
  const store = keyStore(local, cluster.id);
  for (const { id, text } of isStored ? [key, formerKey] : []) await store.offer(id, text);
  const state = {
    log: [] as string[],
    isBehind: false,
    isLocked: false,
    isUsed: true,
    hasLeader: true,
    hasSecondSigner: true,
  };
  const aheadOf = () => (state.isBehind ? settings.nodes.slice(0, 1) : []);
  const machine = {
    local,
    files: volume,
    addresses: () => settings.nodes.slice(0, 1),
    agents: {
      status: async () => ({
        brick: { complete: true, aheadOf: aheadOf() },
        faults: [],
        leadsSwarm: state.hasLeader,
        parts: [{ name: 'krill', running: true }],
      }),
    },
    clock: { now: () => 0 },
    holdKrill: async () => ({ release: async () => undefined }),
    survivors: { stopKrill: async () => void state.log.push('stop Krill') },
    keys: {
      openStore: async () => store,
      brickFiles: volume,
      hasSecondSigner: async () => state.hasSecondSigner,
      findCopies: async () => new Map(),
      findMissing: async () =>
        volume.exists(keyFile) || !state.isUsed ? [] : [{ id: key.id, owner }],
    },
  };
  const lockCluster = async () => {
    if (state.isLocked) throw new Error('"restore" is changing the cluster');
    state.log.push('lock');
    return { release: async () => void state.log.push('unlock') };
  };
  const context = { machine, lockCluster };
  const repair = (mayRestart = true) =>
    repairKeys(context as unknown as KeyContext, { mayRestart });
  const events = async () =>
    [...local.files].flatMap(([path, { bytes }]) =>
      path.startsWith(paths.eventInbox) ? JSON.parse(String(bytes)).code : [],
    );
  return { local, volume, state, context, repair, events };
}

test("only the key in use is put back, as Krill's file, with an event and no restart", async () => {
  const { volume, state, repair, events } = await nodeWithout('repository');
  expect(await repair()).toMatchObject({
    lostKeys: [],
    restoredKeys: [{ id: key.id }],
    isRestartDue: false,
  });
  expect([...volume.files]).toEqual([
    [
      keyFile,
      { bytes: Buffer.from(key.text), access: { uid: krillUid, gid: krillUid, mode: 0o600 } },
    ],
  ]);
  await repair();
  expect([state.log, await events()]).toEqual([['lock', 'unlock'], ['key-restore']]);
});

test('a key without a copy is lost, and takes no lock', async () => {
  const { state, repair } = await nodeWithout('ca', { isStored: false });
  expect([(await repair())?.lostKeys, state.log]).toEqual([[{ id: key.id, owner: 'ca' }], []]);
});

test('a brick that is behind decides nothing', async () => {
  const { volume, state, repair } = await nodeWithout('ca');
  state.isBehind = true;
  expect([await repair(), volume.files.size]).toEqual([null, 0]);
});

test('nothing is written during a restore, nor a key that the restored data does not use', async () => {
  const { volume, state, context, repair } = await nodeWithout('signer');
  state.isLocked = true;
  await expect(repair()).rejects.toThrow('restore');
  context.lockCluster = async () => {
    state.isUsed = false;
    return { release: async () => undefined };
  };
  await repair();
  expect([volume.files.size, state.log]).toEqual([0, []]);
});

test("Krill restarts once for its signer's key, but only after a pause", async () => {
  const { local, volume, state, repair, events } = await nodeWithout('signer');
  const pause = { version: 1, atMs: 0, untilMs: 1e6, login: 'a' };
  await local.write(paths.pause, JSON.stringify(pause), rootOnly);
  for (const mayRestart of [true, false])
    expect((await repair(mayRestart))?.isRestartDue).toBe(true);
  expect([volume.exists(keyFile), state.log]).toEqual([true, ['lock', 'unlock']]);
  await local.remove(paths.pause);
  for (const _ of [1, 2]) expect((await repair())?.isRestartDue).toBe(false);
  expect(state.log.slice(2)).toEqual(['lock', 'stop Krill', 'unlock']);
  expect(await events()).toEqual(['key-restore', 'key-restart']);
});

test('a stopped Krill gets its key, and stays stopped', async () => {
  const { volume, state, repair } = await nodeWithout('signer', { stopped: true });
  expect(await repair()).toMatchObject({
    lostKeys: [],
    restoredKeys: [{ id: key.id }],
    isRestartDue: false,
  });
  expect([volume.exists(keyFile), state.log]).toEqual([true, ['lock', 'unlock']]);
});

test('the restart waits for a leader that can start the next Krill', async () => {
  const { volume, state, repair } = await nodeWithout('signer');
  state.hasLeader = false;
  expect([(await repair())?.isRestartDue, volume.exists(keyFile)]).toEqual([true, true]);
  expect(state.log).not.toContain('stop Krill');
  state.hasLeader = true;
  expect((await repair())?.isRestartDue).toBe(false);
  expect(state.log).toContain('stop Krill');
});

test.each([
  [false, []],
  [true, ['stop Krill']],
])(
  'a Krill that still has its signer goes on, unless it registers a second one just then: %s',
  async (isLate, stops) => {
    const { state, repair } = await nodeWithout('signer');
    state.hasSecondSigner = false;
    await repair();
    state.hasSecondSigner = isLate;
    await repair();
    expect(state.log.filter((line) => line === 'stop Krill')).toEqual(stops);
  },
);
