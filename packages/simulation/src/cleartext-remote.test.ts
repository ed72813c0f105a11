import { expect, test } from '@jest/globals';
import type { CommandMachine } from '@krillmanager/cli';
import { initMaster } from '@krillmanager/cli/init/init-master';
import { contextOf } from '@krillmanager/cli/run/context';
import { minuteMs, readSettings, UserError } from '@krillmanager/core';
import { addresses, formedWorld, freshWorld, release } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { domains, initWith, krillmanager } from './run-command.ts';
import { simulatedMachine } from './simulated-machine.ts';

const all = addresses(3);
const [h1, , h3 = h1] = all;
const remote = 'store:krill';
const more = { backup: { remote } };
const section = '[vault]\n  type = crypt\n  remote = store:krill\n  password = …';
const refusal = { exitCode: 2, hint: expect.stringContaining(section) };

const applied = (world: FakeWorld) => readSettings(world.at(h1).files);
const statusOf = async (world: FakeWorld) => (await krillmanager(world, h1, 'status --json')).json;

test('init and config check refuse a new remote without encryption, and print the section', async () => {
  const world = await formedWorld(1);
  world.at(h1).cleartextRemotes = [remote];
  const replace = () => ({ environment: { KRILLMANAGER_BACKUP_REMOTE: remote } });
  await expect(krillmanager(world, h1, 'init', { replace })).rejects.toMatchObject(refusal);
  await expect(initWith(world, [h1], { more })).rejects.toMatchObject(refusal);
  for (const line of ['init --dry-run', 'config check'])
    await expect(krillmanager(world, h1, line)).rejects.toMatchObject(refusal);
  expect((await applied(world))?.backup.remote).toBeUndefined();
});

test('no cluster is formed with it', async () => {
  const world = freshWorld({ nodes: 1 });
  world.at(h1).cleartextRemotes = [remote];
  await expect(initWith(world, [h1], { more })).rejects.toMatchObject(refusal);
});

test("the wizard takes the remote of a backup, but not a variable's in its place", async () => {
  const world = freshWorld({ nodes: 1 });
  world.at(h1).cleartextRemotes = [remote, 'store:other'];
  const text = JSON.stringify({ domains, tls: { mode: 'private' }, ...more });
  const draft = { name: 'draft', text, awaitsData: true, accept: async () => undefined };
  const form = (environment: Record<string, string>) => {
    const { machine, close } = simulatedMachine(world, h1, {}, async () => 1);
    return initMaster(contextOf({ ...machine, environment }, {}), draft).finally(close);
  };
  await expect(form({ KRILLMANAGER_BACKUP_REMOTE: 'store:other' })).rejects.toThrow('in cleartext');
  expect(await form({})).toBe(0);
  expect((await applied(world))?.backup.remote).toBe(remote);
});

test('a server without its rclone.conf takes the key, and says what it lacks', async () => {
  const world = await formedWorld(1);
  const replace = ({ offSite }: CommandMachine) => ({
    environment: { KRILLMANAGER_BACKUP_REMOTE: remote },
    offSite: { ...offSite, cleartextOf: () => Promise.reject(new UserError('rclone is missing')) },
  });
  const { code, stderr } = await krillmanager(world, h1, 'init', { replace });
  expect([code, stderr]).toEqual([0, expect.stringContaining('store:krill: rclone is missing')]);
});

test('a remote that is set already is a fault, and stops no command and no node', async () => {
  const world = await formedWorld(3);
  await initWith(world, all, { more });
  for (const node of world.nodes) node.cleartextRemotes = [remote, 'store:other'];
  world.releases.set('next', { ...release, release: 'next' });
  expect((await krillmanager(world, h1, 'upgrade next')).code).toBe(0);
  const { ok, faults } = await statusOf(world);
  expect(ok).toBe(false);
  expect(new Set(faults.map(({ code }: { code: string }) => code))).toEqual(
    new Set(['backup-not-encrypted']),
  );
  for (const { agent } of world.nodes) expect((await agent.status())?.serving.ready).toBe(true);

  await initWith(world, all, { more: { ...more, log: { level: 'debug' } } });
  for (const line of ['init', 'config check', 'backup --dry-run']) {
    const { code, stdout, stderr } = await krillmanager(world, h1, line);
    expect([code, stdout + stderr]).toEqual([0, expect.stringContaining(section)]);
    expect(stdout).not.toContain('and copy it');
  }
  const other = { backup: { remote: 'store:other' } };
  await expect(initWith(world, all, { more: other })).rejects.toMatchObject({ exitCode: 2 });

  await initWith(world, all, { more: { backup: { remote: 'vault:' } } });
  await world.settle();
  expect((await statusOf(world)).faults).toEqual([]);
});

test("one node's other rclone.conf is a fault, until it is corrected", async () => {
  const world = await formedWorld(3);
  world.at(h3).cleartextRemotes = [remote];
  await initWith(world, all, { more });
  await world.settle();
  expect((await statusOf(world)).faults).toMatchObject([
    { code: 'backup-not-encrypted', nodes: [h3] },
  ]);
  world.at(h3).cleartextRemotes = [];
  await world.pass(1.5 * minuteMs);
  expect((await statusOf(world)).faults).toEqual([]);
});
