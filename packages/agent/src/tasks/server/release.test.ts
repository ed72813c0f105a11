import { mkdir, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { onVolume, parseIp, type ReleaseChange, type ReleaseOrder } from '@krillmanager/core';
import { changeFile, changeUnit, changeUnitFile, installationOf } from '@krillmanager/host';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { tryTasks } from '../testing/try-tasks.ts';
import { installOrderedRelease, readInstallation } from './release.ts';

const self = parseIp('10.0.0.1');
const order: ReleaseOrder = { id: 'o1', from: '1', to: '2', sha256: 'abc' };
const view = { addresses: [self], volume: {}, localState: { settings: { nodes: [self] } } };

/** One look of an agent with release 1. */
async function poll(ordered: ReleaseOrder | null, before: ReleaseChange | null, active = false) {
  const stored = new Map(before ? [[changeFile, JSON.stringify(before)]] : []);
  const started: string[] = [];
  const local = {
    read: async (path: string) => stored.get(path) ?? null,
    write: async (path: string, text: string) => void stored.set(path, text),
  };
  const files = {
    read: async (path: string) =>
      path === onVolume.releaseOrder(self) && ordered ? JSON.stringify(ordered) : null,
  };
  const units = {
    isActive: async () => active,
    enable: async (unit: string) => void started.push(unit),
  };
  const installed = async () => ({ by: 'archive', previous: null }) as const;
  const keeper = tryTasks(installOrderedRelease, {
    local,
    files,
    units,
    release: () => '1',
    server: { installationOf: installed },
  });
  await readInstallation(keeper.ports);
  expect(keeper.ports.state.installation?.change).toEqual(before ?? undefined);
  await keeper.poll(view);
  expect(problemIn(keeper)).toBeNull();
  const unit = stored.get(changeUnitFile) ?? '';
  return { started, unit, change: JSON.parse(stored.get(changeFile) ?? 'null'), keeper };
}

test('an order starts a unit that runs the present release', async () => {
  const { started, unit, change } = await poll(order, null);
  expect(started).toEqual([changeUnit]);
  expect(unit).toContain('ExecStart=/opt/krillmanager/1/krillmanager change-release\n');
  expect(change).toEqual({ ...order, state: 'trying' });
});

const ended: ReleaseChange = { ...order, state: 'returned', problem: 'no agent' };

test.each<readonly [string, ReleaseOrder | null, ReleaseChange | null]>([
  ['there is no order', null, null],
  ['the order has failed before', order, ended],
  ['another release was installed by hand', { ...order, from: '0' }, null],
])('nothing starts if %s', async (_what, ordered, before) => {
  expect((await poll(ordered, before)).started).toEqual([]);
});

test('a failed order can be given again', async () => {
  expect((await poll({ ...order, id: 'o2' }, ended)).started).toEqual([changeUnit]);
});

test('a change goes on if its unit has not started', async () => {
  const trying: ReleaseChange = { ...order, state: 'trying' };
  expect((await poll(null, trying)).started).toEqual([changeUnit]);
  expect((await poll(null, trying, true)).started).toEqual([]);
});

test('status says why a release was not kept', async () => {
  const { keeper } = await poll(null, ended);
  expect(keeper.notes.join()).toBe('release 2 was not kept on this server: no agent');
});

test('the previous release is the one that was installed last before the present one', async () => {
  const dir = temporaryDirectory();
  const [releases, packaged] = [join(dir, 'opt'), join(dir, 'lib')];
  for (const [at, name] of ['1', '3', '2', 'sync'].entries()) {
    await mkdir(join(releases, name), { recursive: true });
    if (name !== 'sync') await writeFile(join(releases, name, 'images.json'), '{}');
    await utimes(join(releases, name), at, at);
  }
  expect(await installationOf('3', releases, packaged)).toEqual({ by: 'archive', previous: '2' });
  await mkdir(packaged);
  await writeFile(join(packaged, 'release.json'), '{"release":"3"}');
  expect(await installationOf('3', releases, packaged)).toMatchObject({ by: 'package' });
});

test('a release that install removes after the start of the agent is no way back', async () => {
  const files = { read: async () => null, write: async () => undefined };
  const units = { isActive: async () => false, enable: async () => undefined };
  let previous = 'given-up';
  const installed = async () => ({ by: 'archive', previous }) as const;
  const found = tryTasks(installOrderedRelease, {
    local: files,
    files,
    units,
    release: () => 'new',
    server: { installationOf: installed },
  });
  await found.after(1000);
  previous = 'good';
  await found.after(1000);
  expect(found.ports.state.installation?.previous).toBe('good');
});
