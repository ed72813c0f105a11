import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { dayMs, defaultsVersion, minuteMs, usualSettings } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import * as fc from 'fast-check';
import { krillPathsBelow } from '../paths.ts';
import { apiWith } from '../testing/answers-of-krill.ts';
import { type GuardContext, PublisherGuard } from './publisher-guard.ts';

afterEach(() => void jest.restoreAllMocks());

const base = 'rsync://rsync.example/repo/';
const sessionOf = (number: number) => `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`;

function put(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** A Krill with one publisher, which may have an object that validators refuse. */
function guardedKrill(formedWith = defaultsVersion) {
  const paths = krillPathsBelow(temporaryDirectory());
  for (const path of [paths.state, paths.actions]) put(path, '');
  const krill = {
    nowMs: Date.parse('2026-12-01T12:00:00Z'),
    serial: 0,
    hasPublisher: true,
    hasObject: false,
    hasRefusedDelta: false,
    /** It begins a session, but its answer comes too late. */
    isSlow: false,
    resetsAtMs: [] as number[],
    deletions: 0,
    uri: `${base}customer/0/.a.roa`,
  };
  jest.spyOn(Date, 'now').mockImplementation(() => krill.nowMs);
  jest.spyOn(performance, 'now').mockImplementation(() => krill.nowMs);
  const session = () => sessionOf(krill.resetsAtMs.length);
  const publish = (hasObject: boolean): void => {
    krill.hasRefusedDelta ||= hasObject;
    Object.assign(krill, { hasObject, serial: krill.serial + 1 });
    const snapshot = `${session()}/${krill.serial}/0123456789abcdef/snapshot.xml`;
    const object = hasObject
      ? `<publish uri="${krill.uri}">\n${'AAAA'.repeat(40)}\n</publish>\n`
      : '';
    put(join(paths.data, 'repo/rrdp', snapshot), `<snapshot version="1">\n${object}</snapshot>`);
    put(
      join(paths.data, 'repo/rrdp/notification.xml'),
      `<notification session_id="${session()}" serial="${krill.serial}"><snapshot uri="https://rrdp.example/rrdp/${snapshot}" hash="0"/></notification>`,
    );
  };
  const api = apiWith(async (path) => {
    // No removal may depend on this call.
    if (path.endsWith('pubd/limits')) return null;
    if (path.endsWith('pubd/delete')) {
      krill.deletions += 1;
      publish(false);
    }
    if (path.endsWith('session_reset')) {
      krill.resetsAtMs.push(krill.nowMs);
      krill.hasRefusedDelta = false;
      publish(krill.hasObject);
      if (krill.isSlow) return null;
    }
    const publishers = krill.hasPublisher ? { customer: { objects: 1, size: 120 } } : {};
    const stats = { session: session(), serial: krill.serial, rsync_base: base, publishers };
    return Buffer.from(JSON.stringify({ ...stats, cas: [] }));
  });
  const settings = {
    ...usualSettings,
    defaultsVersion: formedWith,
    krill: { mode: 'own', ca: 'ca' },
  } as GuardContext['settings'];
  const start = () =>
    new PublisherGuard(
      {
        api,
        paths,
        settings,
        delayMs: 0,
        can: { limitsObjects: true, keepsScratchLocal: false },
        log() {},
      },
      new AbortController().signal,
    );
  let guard = start();
  publish(false);
  const poll = async (times = 1, everyMs = 5000) => {
    for (let done = 0; done < times; done++) {
      krill.nowMs += everyMs;
      await guard.poll().catch((error: Error) => expect(error.message).toContain('session_reset'));
    }
    return guard.findings.faults.map(({ code }) => code);
  };
  const pauseFor = (ms: number): void =>
    put(
      paths.pause,
      JSON.stringify({ version: 1, atMs: krill.nowMs, untilMs: krill.nowMs + ms, login: 'a' }),
    );
  const restart = (): void => {
    guard = start();
  };
  return { krill, paths, publish, poll, pauseFor, restart };
}

test.each([
  [4, 2048, 0],
  [4, 2049, 1],
  [5, 950, 0],
  [5, 951, 1],
])(
  'with defaults %i, a URI of %i characters causes %i deletions',
  async (version, length, deletions) => {
    const { krill, publish, poll } = guardedKrill(version);
    krill.uri = `${`${base}customer/`.padEnd(length - 1, 'd/')}a`;
    publish(true);
    await poll(2);
    expect(krill.deletions).toBe(deletions);
  },
);

test('a session reset whose answer comes too late is not repeated', async () => {
  const { krill, publish, poll } = guardedKrill();
  krill.isSlow = true;
  publish(true);
  await poll(20);
  expect(krill.resetsAtMs).toHaveLength(1);
});

test('a session past its budget is a fault, and the next supervisor begins it', async () => {
  const { krill, publish, poll, restart } = guardedKrill();
  for (let times = 0; times < 4; times++) {
    publish(true);
    await poll(2);
  }
  expect(krill.resetsAtMs).toHaveLength(3);
  restart();
  expect(await poll()).toContain('action-over-budget');
  expect(await poll(10, minuteMs)).not.toContain('action-over-budget');
  expect(krill.resetsAtMs).toHaveLength(4);
});

test('a removal past its budget waits', async () => {
  const { krill, publish, poll } = guardedKrill();
  for (let times = 0; times < 35; times++) {
    publish(true);
    await poll();
  }
  expect([krill.deletions, await poll()]).toEqual([30, ['object-refused', 'action-over-budget']]);
  await poll(10, minuteMs);
  expect(krill.hasObject).toBe(false);
});

test('during a pause, a refused object is only reported', async () => {
  const { krill, publish, poll, pauseFor } = guardedKrill();
  pauseFor(5 * minuteMs);
  publish(true);
  expect([await poll(4, minuteMs), krill.deletions]).toEqual([['object-refused'], 0]);
  expect(await poll(2, minuteMs)).toEqual(['object-removed']);
});

test.each([
  [false, 91, false],
  [false, 89, true],
  [true, 91, true],
])(
  'if the publisher exists (%s), its copies are kept after %i days: %s',
  async (hasPublisher, days, isKept) => {
    const { krill, paths, publish, poll } = guardedKrill();
    publish(true);
    await poll(2);
    krill.hasPublisher = hasPublisher;
    await poll(1, days * dayMs);
    expect(existsSync(join(paths.removed, 'customer'))).toBe(isKept);
  },
);

test('in any sequence, sessions keep their budget, and none that is needed is dropped', async () => {
  const step = fc.constantFrom(
    'publish',
    'publish',
    'publish',
    'poll',
    'poll',
    'restart',
    'slow',
    'pause',
    'resume',
  );
  const holds = fc.property(fc.array(step, { minLength: 20, maxLength: 40 }), async (steps) => {
    const { krill, publish, poll, pauseFor, restart } = guardedKrill();
    const effects = {
      publish: () => publish(true),
      poll: () => poll(1, minuteMs),
      restart,
      slow: () => Object.assign(krill, { isSlow: !krill.isSlow }),
      pause: () => pauseFor(minuteMs),
      resume: () => pauseFor(0),
    };
    for (const each of steps) {
      await effects[each]();
      await poll();
    }
    await poll(12, minuteMs);
    const { hasRefusedDelta, resetsAtMs, deletions } = krill;
    expect(hasRefusedDelta).toBe(false);
    expect(resetsAtMs.length).toBeLessThanOrEqual(deletions);
    expect(
      resetsAtMs.filter((atMs, at) => atMs - (resetsAtMs[at - 3] ?? 0) < 10 * minuteMs),
    ).toEqual([]);
  });
  await fc.assert(holds, { seed: 1, numRuns: 15 });
});

test("an upgraded cluster keeps the copies of a former publisher's objects", async () => {
  const { krill, paths, publish, poll } = guardedKrill(4);
  publish(true);
  await poll(3);
  krill.hasPublisher = false;
  await poll(1, 91 * dayMs);
  expect(existsSync(join(paths.removed, 'customer'))).toBe(true);
});
