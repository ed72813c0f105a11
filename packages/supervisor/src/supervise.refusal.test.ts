import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { FaultCode } from '@krillmanager/core';
import { waitUntil } from '@krillmanager/testkit/until';
import { KrillStage } from './testing/krill-stage.ts';

let stage: KrillStage;

beforeEach(async () => {
  stage = await KrillStage.prepare();
});
afterEach(() => stage.end());

describe('Krill is not started', () => {
  const asked: [string, () => Promise<unknown>, string, FaultCode][] = [
    [
      'where the volume is not',
      () => writeFile(join(stage.root, 'not-a-volume'), ''),
      'not on the replicated volume',
      'krill-off-volume',
    ],
    [
      "on another cluster's volume",
      () => stage.write(stage.paths.sentinel, { id: 'x' }),
      'belongs to cluster x',
      'krill-foreign-volume',
    ],
    [
      'while the agent doubts that this server is a member',
      () => mkdir(stage.paths.blocked, { recursive: true }),
      'may no longer be a member',
      'node-doubted',
    ],
    ['without a sentinel', () => rm(stage.paths.sentinel), 'no sentinel', 'krill-unprepared'],
    [
      'without a permit',
      () => rm(stage.paths.permit),
      'no initialisation was permitted',
      'krill-no-permit',
    ],
    ['without settings', () => rm(stage.paths.settings), 'no settings', 'krill-unprepared'],
    [
      'without a token',
      () => rm(stage.paths.token),
      "token of Krill's administrator is missing",
      'krill-no-token',
    ],
    [
      'on a damaged state',
      () => writeFile(stage.paths.state, '{"st'),
      'is damaged',
      'krill-record-damaged',
    ],
    [
      'where its data is gone',
      async () => {
        await stage.initialised();
        await rm(join(stage.paths.data, 'cas'), { recursive: true });
      },
      'its data directory is empty',
      'data-empty',
    ],
  ];

  test.each(asked)('%s', async (_where, spoil, because, faultCode) => {
    await spoil();
    const before = await readdir(stage.paths.data);
    const supervisor = stage.start();
    await supervisor.says('Krill is not started: ');
    expect(supervisor.said).toContain(because);
    const { code, because: told, atMs } = await stage.refusal();
    expect(told).toContain(because);
    expect(code).toBe(faultCode);
    const saidAnew = async () => (await stage.refusal()).atMs > atMs;
    await waitUntil(saidAnew, 'the same said again');
    const waiting = () => readFile(stage.paths.waiting, 'utf8').catch(() => '');
    await waitUntil(async () => (await waiting()).includes(because), 'the sign for health');
    supervisor.kill('SIGTERM');
    expect(await supervisor.ended).toBe(0);
    expect(await stage.krills()).toEqual([]);
    expect(await readdir(stage.paths.data)).toEqual(before);
  });
});

test('a refusal ends as soon as its reason is gone, and Krill starts', async () => {
  await stage.initialised();
  await stage.write(stage.paths.sentinel, { id: 'x' });
  const refused = stage.start();
  await refused.says('belongs to cluster x');
  await stage.write(stage.paths.sentinel, { id: 'cluster-1' });
  expect(await refused.ended).toBe(1);
  const supervisor = stage.start();
  await supervisor.says('starting Krill');
  expect(existsSync(stage.paths.refusal)).toBe(false);
});

test('data that is restored beside its place is not touched before it takes it', async () => {
  await stage.initialised();
  const { data, krill } = stage.paths;
  await rm(data, { recursive: true });
  const refused = stage.start();
  await refused.says('copy nothing into /var/lib/krillmanager/volume/krill/data yourself');
  const restored = join(krill, 'data-restored');
  await mkdir(join(restored, 'cas', 'ca'), { recursive: true });
  const { atMs } = await stage.refusal();
  await waitUntil(async () => (await stage.refusal()).atMs > atMs, 'another look');
  await rename(restored, data);
  expect(await refused.ended).toBe(1);
  await stage.start().says('starting Krill');
});

test('Krill does not load data that another node has moved aside', async () => {
  await stage.initialised();
  const aside = `${stage.paths.data}-20261225T085827Z`;
  await rename(stage.paths.data, aside);
  // As with the cache of a volume's client, both names lead to one directory.
  await symlink(aside, stage.paths.data);
  const supervisor = stage.start();
  await supervisor.says('still takes data-20261225T085827Z');
  expect(supervisor.said).not.toContain('starting Krill');
});

test('a Krill that ends with new settings is refused until there are others', async () => {
  await stage.initialised();
  await stage.write(stage.paths.former, {});
  await stage.program('krill', '#!/bin/sh\nexit 1\n');
  const supervisor = stage.start();
  expect(await stage.refusal()).toMatchObject({ code: 'krill-settings-fail' });
  const settings = JSON.parse(await readFile(stage.paths.settings, 'utf8'));
  await stage.write(stage.paths.settings, { ...settings, restarts: { krill: 1 } });
  expect(await Promise.race([supervisor.ended, pause(15_000)])).toBe(1);
});
