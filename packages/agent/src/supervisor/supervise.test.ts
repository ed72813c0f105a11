import { existsSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { renewalOverdueMs } from './policy.ts';
import { eventually } from './testing/eventually.ts';
import { killHolderOf } from './testing/holders-of.ts';
import { adminToken, isAlive, KrillStage } from './testing/krill-stage.ts';
import { tryLock } from './two-locks.ts';

const wanted = new AbortController().signal;
let stage: KrillStage;

// A busy machine needs long to take a lock between two renewals.
jest.setTimeout(120_000);

beforeEach(async () => {
  stage = await KrillStage.prepare();
});
afterEach(() => stage.end());

describe('a running Krill', () => {
  test('has its configuration for itself, and its token nowhere else', async () => {
    const { supervisor, krill } = await stage.running();
    const { configuration } = stage.places;
    expect(await readFile(configuration, 'utf8')).toContain(adminToken);
    expect((await stat(configuration)).mode & 0o777).toBe(0o600);
    for (const pid of [krill, supervisor.process.pid]) {
      for (const seen of ['cmdline', 'environ']) {
        expect(await readFile(`/proc/${pid}/${seen}`, 'utf8')).not.toContain(adminToken);
      }
    }
    expect(supervisor.said + (await stage.log()).join()).not.toContain(adminToken);
    expect(await readFile(`/proc/${krill}/status`, 'utf8')).toMatch(/^NoNewPrivs:\t1$/m);
  });

  test('ends when it is asked to, and the locks are free', async () => {
    const { supervisor } = await stage.running();
    supervisor.kill('SIGTERM');
    expect(await supervisor.ended).toBe(0);
    expect((await stage.log()).at(-1)).toBe('term');
    expect(await stage.locksAreFree()).toBe(true);
  });

  test('ends the container with its exit code', async () => {
    await stage.initialised();
    await stage.program('krill', '#!/bin/sh\nexit 7\n');
    expect(await stage.start().ended).toBe(7);
  });

  test.each([0, 1] as const)('is killed at once when lock %d is lost', async (index) => {
    const { supervisor, krill } = await stage.running();
    await killHolderOf(stage.places.locks[index]);
    const before = performance.now();
    expect(await supervisor.ended).not.toBe(0);
    expect(performance.now() - before).toBeLessThan(10_000);
    expect(isAlive(krill)).toBe(false);
    expect(await stage.log()).not.toContain('term');
  });

  test('is killed when a lock cannot be had for too long', async () => {
    const { supervisor, krill } = await stage.running();
    let foreign = await tryLock(stage.places.locks[0], wanted);
    while (!foreign.held) foreign = await tryLock(stage.places.locks[0], wanted);
    const before = performance.now();
    expect(await supervisor.ended).not.toBe(0);
    // The last renewal was up to a second earlier.
    expect(performance.now() - before).toBeGreaterThan(renewalOverdueMs - 2000);
    expect(performance.now() - before).toBeLessThan(renewalOverdueMs + 10_000);
    expect(isAlive(krill)).toBe(false);
    expect(await readFile(stage.places.killed, 'utf8')).toContain('no lock could be renewed');
    await foreign.release();
  });

  test('dies with its supervisor, and the locks are free', async () => {
    const { supervisor, krill } = await stage.running();
    const before = performance.now();
    supervisor.kill('SIGKILL');
    await eventually(() => !isAlive(krill), 'the death of Krill');
    await eventually(() => stage.locksAreFree(), 'the locks');
    expect(performance.now() - before).toBeLessThan(20_000);
  });

  test('is killed first if its supervisor was paused', async () => {
    const { supervisor, krill } = await stage.running();
    supervisor.kill('SIGSTOP');
    await pause(renewalOverdueMs + 500);
    const before = performance.now();
    supervisor.kill('SIGCONT');
    await eventually(() => !isAlive(krill), 'the death of Krill');
    expect(performance.now() - before).toBeLessThan(5000);
    expect(await supervisor.ended).not.toBe(0);
    expect(supervisor.said).toContain('Krill is killed: no lock could be renewed for');
  });
});

describe('a second supervisor', () => {
  test('waits, counts as healthy, and takes over when the first has died', async () => {
    const { supervisor } = await stage.running();
    const second = stage.start();
    await second.says('another Krill holds the locks');
    expect(existsSync(stage.places.waiting)).toBe(true);
    expect(await stage.krills()).toHaveLength(1);
    supervisor.kill('SIGKILL');
    const before = performance.now();
    await second.says('starting Krill');
    expect(performance.now() - before).toBeLessThan(20_000);
  });

  test('stops waiting when it is asked to', async () => {
    await stage.running();
    const second = stage.start();
    await second.says('another Krill holds the locks');
    second.kill('SIGTERM');
    expect(await second.ended).toBe(0);
    expect(await stage.krills()).toHaveLength(1);
  });
});

test('after a failed write, Krill starts again in the same container', async () => {
  await stage.initialised();
  const once = `${stage.root}/failed`;
  await stage.program(
    'krill',
    `#!/bin/sh\n[ -e ${once} ] && exec sleep 60\ntouch ${once}; exit 74\n`,
  );
  const supervisor = stage.start();
  const again = /Krill has ended: exit code 74\n\d+ starting Krill/;
  await eventually(() => again.test(supervisor.said), 'the second start');
  supervisor.kill('SIGTERM');
  expect(await supervisor.ended).toBe(0);
});
