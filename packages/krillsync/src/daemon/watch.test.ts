import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { refuse } from '@krillmanager/rrdp/source-error';
import { manifest } from '@krillmanager/rrdp/testing/manifest';
import { RrdpRepository } from '@krillmanager/testkit';
import type { Log } from '../command/log.ts';
import type { Setup } from '../setup.ts';
import { Scene } from '../testing/scene.ts';
import { watch } from './watch.ts';

let scene: Scene;

beforeEach(() => {
  scene = new Scene();
});
afterEach(() => scene.remove());

async function watchFor(ms: number, changes: Partial<Setup>): Promise<readonly string[]> {
  const lines: string[] = [];
  const at = (level: string) => (message: string) => void lines.push(`${level} ${message}`);
  const log: Log = { error: at('error'), warn: at('warn'), info: at('info'), debug: at('debug') };
  const stop = new AbortController();
  const watching = watch(scene.node().setup({ log, stop: stop.signal, ...changes }), {
    pollMs: 1000,
  });
  await sleep(ms);
  stop.abort();
  await watching;
  return lines;
}

const health = () => JSON.parse(readFileSync(join(scene.root, 'node/state/health.json'), 'utf8'));

describe('watch', () => {
  test('stops although a read from the source hangs', async () => {
    const never = () => new Promise<never>(() => {});
    await watchFor(50, { source: { name: 'never', open: never, stamp: never } });
    expect(health()).toMatchObject({ ok: false, error: 'stopped', sourceSeenAt: null });
  });

  test('is unhealthy if its own directories cannot be written, and reports it once', async () => {
    new RrdpRepository({ dir: scene.sourceDir }).commit();
    const lines = await watchFor(2500, { rrdpDir: '/dev/null/rrdp' });
    expect(lines.filter((line) => line.startsWith('error'))).toHaveLength(1);
    expect(health()).toMatchObject({ ok: false, fault: 'local', session: null });
  });

  test('reports since when there is no update, and when the served objects expire', async () => {
    const repository = new RrdpRepository({ dir: scene.sourceDir });
    const uri = (name: string) => `rsync://repo.example.net/repo/${name}.mft`;
    repository.publish(uri('a'), manifest('20260102000000Z'));
    repository.publish(uri('b'), manifest('20260103000000Z')).commit();
    await scene.node().update();
    const began = Date.UTC(2026, 0, 1);
    let checks = 0;
    const told: object[] = [];
    const stamp = async () => {
      checks += 1;
      if (checks > 1) told.push(health());
      throw refuse(`no source, ${checks}`);
    };
    const now = () => began + checks * 1000;
    await watchFor(2500, { source: { name: 'away', open: stamp, stamp }, now });
    const since = new Date(began + 1000).toISOString();
    expect(told.slice(0, 2)).toMatchObject([
      { error: 'no source, 1', errorSince: since },
      { error: 'no source, 2', errorSince: since },
    ]);
    expect(health()).toMatchObject({
      validUntil: '2026-01-02T00:00:00.000Z',
      expiresAt: '2026-01-03T00:00:00.000Z',
      errorSince: null,
    });
  });

  test('remembers across restarts which serials it has served under the hold', async () => {
    const repository = new RrdpRepository({ dir: scene.sourceDir });
    const maxRemoval = { percent: 20, least: 10 };
    const rangesAfter = async (serials: number, changes: Partial<Setup> = { maxRemoval }) => {
      for (let n = 0; n < serials; n += 1)
        repository.publish('rsync://repo.example.net/repo/a.crl', `${repository.serial}`).commit();
      const stop = new AbortController();
      const setup = scene.node().setup({ stop: stop.signal, ...changes });
      await watch(setup, { pollMs: 1, updated: () => stop.abort() });
      return health().servedRanges;
    };
    await rangesAfter(1);
    await rangesAfter(1);
    const damagedRanges = [null, { from: 1, to: 2 }, { session: 's', from: 1, to: '9' }];
    const servedRanges = [...damagedRanges, ...health().servedRanges];
    writeFileSync(
      join(scene.node().setup().stateDir, 'health.json'),
      JSON.stringify({ servedRanges }),
    );
    expect(await rangesAfter(2)).toMatchObject([
      { from: 1, to: 2 },
      { from: 4, to: 4 },
    ]);
    expect(await rangesAfter(1, {})).toEqual([]);
  });

  test('finds the first manifest within a minute, if its first tree had none', async () => {
    const repository = new RrdpRepository({ dir: scene.sourceDir });
    repository.commit();
    await scene.node().update();
    const stop = new AbortController();
    let checks = 0;
    const stamp = async () => {
      checks += 1;
      if (checks === 2) {
        repository
          .publish('rsync://repo.example.net/repo/a.mft', manifest('20260103000000Z'))
          .commit();
        await scene.node().update();
      }
      if (checks === 3) stop.abort();
      throw refuse('no source');
    };
    const source = { name: 'away', open: stamp, stamp };
    const setup = scene.node().setup({ source, stop: stop.signal });
    await watch(setup, { pollMs: 1, monotonicMs: () => checks * 60_000 });
    expect(health().expiresAt).toBe('2026-01-03T00:00:00.000Z');
  });

  test.each([
    ['a removed file by itself', (file: string) => rmSync(file)],
    [
      'a changed file once its state is deleted',
      (file: string) => {
        writeFileSync(file, 'other');
        rmSync(join(scene.root, 'node/state/state.json'));
      },
    ],
  ])('repairs %s, although the source does not change', async (_, damage) => {
    const repository = new RrdpRepository({ dir: scene.sourceDir });
    repository.publish('rsync://repo.example.net/repo/a.roa', 'content').commit();
    const stop = new AbortController();
    const setup = scene.node().setup({ stop: stop.signal });
    const file = join(setup.rsync?.dir ?? '', 'current/a.roa');
    let [polls, updates] = [0, 0];
    await watch(setup, {
      pollMs: 1,
      monotonicMs: () => polls * 60_000,
      seen: () => {
        polls += 1;
      },
      updated: () => (++updates === 1 ? damage(file) : stop.abort()),
    });
    expect(readFileSync(file, 'utf8')).toBe('content');
  });

  test('keeps its intervals if the clock is set back by more than a day', async () => {
    const repository = new RrdpRepository({ dir: scene.sourceDir });
    const publish = (until: string) =>
      repository.publish('rsync://repo.example.net/repo/a.mft', manifest(until)).commit();
    publish('20260102000000Z');
    await scene.node().update();
    const clock = [Date.UTC(2026, 0, 2, 6), Date.UTC(2026, 0, 1)];
    const stop = new AbortController();
    let checks = 0;
    let updates = 0;
    const stamp = async () => {
      checks += 1;
      if (checks === 2) {
        publish('20260103000000Z');
        await scene.node().update();
      }
      if (checks === 3) stop.abort();
      return 'as before';
    };
    const open = async () => {
      updates += 1;
      throw refuse('no source');
    };
    const now = () => clock[checks > 1 ? 1 : 0] ?? 0;
    const setup = scene
      .node()
      .setup({ source: { name: 'away', open, stamp }, now, stop: stop.signal });
    await watch(setup, { pollMs: 1, monotonicMs: () => checks * 3600_000 });
    expect(health().expiresAt).toBe('2026-01-03T00:00:00.000Z');
    expect(updates).toBe(checks);
  });
});
