import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { allNodesWereDown } from '@krillmanager/core';
import { isProcessRunning, monotonicMs } from '@krillmanager/host';
import { killHolderOf } from '@krillmanager/krill-locks/testing/holders-of';
import { renewalOverdueMs } from '@krillmanager/krill-locks/timing';
import { waitUntil } from '@krillmanager/testkit/until';
import { readReissue } from './reissue/reissue-record.ts';
import { adminToken, KrillStage } from './testing/krill-stage.ts';

let stage: KrillStage;

beforeEach(async () => {
  stage = await KrillStage.prepare();
});
afterEach(() => stage.end());

test('names a lost lock as the reason why it stops waiting for the witnesses', async () => {
  await stage.initialised();
  await mkdir(dirname(stage.paths.clock), { recursive: true });
  await writeFile(stage.paths.clock, JSON.stringify({ state: 'synchronised', offsetMs: 0 }));
  const supervisor = stage.start();
  await waitUntil(() => supervisor.said.includes('asked the other nodes'));
  while (!/aborted|has exited/.test(supervisor.said)) {
    await killHolderOf(stage.paths.locks[0]);
    await pause(300);
  }
  expect(supervisor.said).toContain('a process that holds a lock has exited');
});

// lock-keeper.test.ts checks with a fake clock how soon a loss of the locks is noticed.
describe('a running Krill', () => {
  test('has its configuration for itself, and its token nowhere else', async () => {
    const { supervisor, krill } = await stage.running();
    const { configuration } = stage.paths;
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
    // A holder that is killed in the moment of its renewal is no loss.
    while (!supervisor.said.includes('Krill is killed')) {
      await killHolderOf(stage.paths.locks[index]);
      await pause(300);
    }
    expect(supervisor.said).toContain('Krill is killed: a process that holds a lock has exited');
    expect(await supervisor.ended).not.toBe(0);
    expect(isProcessRunning(krill)).toBe(false);
    expect(await stage.log()).not.toContain('term');
  });

  test('is killed when a lock cannot be had for too long', async () => {
    const { supervisor, krill } = await stage.running();
    // It waits in the kernel's queue. Attempts would miss the short gap of a renewal.
    const foreign = spawn('flock', [stage.paths.locks[0], 'sh', '-c', 'echo held; exec cat']);
    await once(foreign.stdout, 'data');
    expect(await supervisor.ended).not.toBe(0);
    const [, seconds] = /no lock could be renewed for ([\d.]+) s/.exec(supervisor.said) ?? [];
    expect(Number(seconds) * 1000).toBeGreaterThanOrEqual(renewalOverdueMs);
    expect(await stage.log()).not.toContain('term');
    expect(isProcessRunning(krill)).toBe(false);
    expect(await readFile(stage.paths.killed, 'utf8')).toContain('no lock could be renewed');
    foreign.stdin.end();
  });

  test('dies with its supervisor, and the locks are free', async () => {
    const { supervisor, krill } = await stage.running();
    const before = performance.now();
    supervisor.kill('SIGKILL');
    await waitUntil(() => !isProcessRunning(krill), 'the death of Krill');
    await waitUntil(() => stage.locksAreFree(), 'the locks');
    expect(performance.now() - before).toBeLessThan(20_000);
  });

  test('is killed first if its supervisor was paused', async () => {
    const { supervisor, krill } = await stage.running();
    supervisor.kill('SIGSTOP');
    await pause(renewalOverdueMs + 500);
    supervisor.kill('SIGCONT');
    await waitUntil(() => !isProcessRunning(krill), 'the death of Krill');
    expect(await stage.log()).not.toContain('term');
    expect(await supervisor.ended).not.toBe(0);
    expect(supervisor.said).toContain('Krill is killed: no lock could be renewed for');
  });
});

describe('a second supervisor', () => {
  test('waits, counts as healthy, and takes over when the first has died', async () => {
    const { supervisor } = await stage.running();
    const second = stage.start();
    await second.says('another Krill holds the locks');
    expect(existsSync(stage.paths.waiting)).toBe(true);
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
  const failed = `${stage.root}/failed`;
  await stage.program(
    'krill',
    `#!/bin/sh\n[ -e ${failed} ] && exec sleep 60\ntouch ${failed}; exit 74\n`,
  );
  const supervisor = stage.start();
  const again = /Krill has exited: a write failed, exit code 74\n\d+ starting Krill/;
  await waitUntil(() => again.test(supervisor.said), 'the second start');
  supervisor.kill('SIGTERM');
  expect(await supervisor.ended).toBe(0);
});

test.each([
  [{}, false],
  [{ suspend_child_after_inactive_hours: 48 }, true],
])('with many CAs and the settings %j, last contacts are kept: %s', async (keys, areKept) => {
  const { settings, data } = stage.paths;
  const stored = JSON.parse(await readFile(settings, 'utf8'));
  await stage.write(settings, { ...stored, krill: { ...stored.krill, settings: keys } });
  await mkdir(`${data}/.tmp`);
  for (let ca = 0; ca <= 100; ca += 1) await mkdir(`${data}/status/${ca}`, { recursive: true });
  await stage.running();
  expect(existsSync(`${data}/status`)).toBe(areKept);
});

test('after a boot, Krill waits for the time service, but starts without it in the end', async () => {
  await stage.initialised();
  await mkdir(dirname(stage.paths.clock), { recursive: true });
  await stage.write(stage.paths.clock, { state: 'awaited', offsetMs: 0 });
  await stage.write(stage.paths.witnesses, { askedAtMs: 0, doubt: allNodesWereDown });
  const supervisor = stage.start();
  await supervisor.says('the clock is not synchronised yet');
  expect(await stage.refusal()).toMatchObject({ code: 'clock-awaited' });
  expect(await stage.krills()).toEqual([]);
  await stage.write(stage.paths.clock, { state: 'unsynchronised', offsetMs: 0 });
  await supervisor.says('starting Krill');
  expect(await readReissue(stage.paths)).toMatchObject({ because: 'boot' });
});

test.each([
  { doubt: null, record: { because: null } },
  { doubt: 'of b', record: { because: 'boot', needsSession: true, doubt: 'of b' } },
])('after a boot, the other nodes decide about a session: $doubt', async ({ doubt, record }) => {
  await stage.initialised();
  await mkdir(dirname(stage.paths.clock), { recursive: true });
  await stage.write(stage.paths.clock, { state: 'unsynchronised', offsetMs: 0 });
  const supervisor = stage.start();
  await supervisor.says('waiting until the agent has asked the other nodes');
  expect(await stage.krills()).toEqual([]);
  await stage.write(stage.paths.witnesses, { askedAtMs: monotonicMs(), doubt });
  await supervisor.says('starting Krill');
  expect(await readReissue(stage.paths)).toMatchObject(record);
});
