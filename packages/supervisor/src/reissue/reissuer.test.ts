import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from '@jest/globals';
import type { ClockState } from '@krillmanager/core';
import { allNodesWereDown, hourMs, minuteMs } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { lastActions } from '../actions.ts';
import { krillPathsBelow } from '../paths.ts';
import { apiWith } from '../testing/answers-of-krill.ts';
import { clockOffsetMs } from './clock.ts';
import { readReissue, recordColdStart } from './reissue-record.ts';
import { Reissuer } from './reissuer.ts';

const never = new AbortController().signal;

function krillWith(count: number, publishes = true) {
  const paths = krillPathsBelow(temporaryDirectory());
  const put = (path: string, record: object | string = ''): void => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify(record));
  };
  put(paths.state);
  const state = {
    serialAtMs: Date.now(),
    session: 1,
    /** Krill begins the session, but its answer comes too late. */
    isSlow: false,
    failing: '',
    cas: Array.from({ length: count }, (_, at) => ({ handle: `c${at}` })),
  };
  const calls: string[] = [];
  const api = apiWith(async (path, method) => {
    if (method === 'POST') calls.push(path.replace(/^.api.v1.\w+./, ''));
    if (path.endsWith('session_reset')) {
      [state.serialAtMs, state.session] = [Date.now(), state.session + 1];
      if (state.isSlow) return null;
    }
    const { cas, session, serialAtMs } = state;
    return Buffer.from(JSON.stringify({ cas, session, last_update: new Date(serialAtMs) }));
  });
  const reissue = async (cas: readonly string[]) => {
    calls.push(...cas.filter((ca) => ca !== state.failing).map((ca) => `${ca}/reissue`));
    const failed = cas.filter((ca) => ca === state.failing);
    return new Map(failed.map((ca) => [ca, new Error(`${ca} cannot sign`)]));
  };
  const start = () => new Reissuer({ paths, api, publishes, reissue, log: () => undefined }, never);
  let reissuer = start();
  const clockIs = (state: ClockState, jumpedMs = 0) =>
    put(paths.clock, { state, offsetMs: clockOffsetMs() + jumpedMs });
  clockIs('synchronised');
  return {
    paths,
    state,
    put,
    clockIs,
    findings: () => reissuer.findings,
    start: async (doubt: string | null = allNodesWereDown) => {
      if (doubt !== null) await recordColdStart(paths, doubt, never);
      reissuer = start();
    },
    /** The calls of a look after so many minutes. */
    at: async (minutes: number) => {
      await reissuer.poll(minutes * minuteMs);
      return calls.splice(0);
    },
  };
}

const round = ['ta/reissue', 'c0/reissue'];
const afterBoot = ['session_reset', ...round];
const inNewSession = ['session_reset', ...round, 'c0/sync/parents'];

test('after all nodes were down, a session begins, and each CA reissues twice', async () => {
  const { start, at } = krillWith(1);
  await start();
  expect([await at(0), await at(5), await at(7), await at(60)]).toEqual([afterBoot, [], round, []]);
});

test('the events give the reason for the doubt, also after a failover', async () => {
  const { start, at, put, paths } = krillWith(1);
  put(paths.actions, { actions: [] });
  await start('b does not answer');
  await start(null);
  await at(0);
  const events = lastActions({ paths, log: () => undefined });
  expect(events.map(({ text }) => text)).toEqual([
    'beginning a new RRDP session after 1, because b does not answer',
    'reissuing all manifests: b does not answer',
  ]);
  await at(7);
  expect(await readReissue(paths)).toEqual({ because: null, order: null, needsSession: false });
});

test('a second power cut during the reissue begins another session', async () => {
  const { start, at } = krillWith(1);
  await start();
  await at(0);
  await start();
  expect(await at(1)).toEqual(afterBoot);
});

test('a session that takes longer than its answer may is not begun again', async () => {
  const { start, at, state } = krillWith(1);
  state.isSlow = true;
  await start();
  expect([await at(0), await at(1)]).toEqual([['session_reset'], round]);
});

test('past its budget, a session stays due. An order of the operator does not wait', async () => {
  const { start, at, put, paths, findings } = krillWith(1);
  const spent = { number: 1, atMs: Date.now(), code: 'session-reset', text: '' };
  put(paths.actions, { actions: [spent, spent, spent] });
  await start();
  expect(await at(0)).toEqual([]);
  expect(findings().faults).toMatchObject([{ code: 'action-over-budget' }]);
  expect(await readReissue(paths)).toMatchObject({ needsSession: true });
  put(paths.reissueOrder, { id: 'now', atMs: Date.now() });
  expect([await at(1), findings().faults]).toEqual([inNewSession, []]);
});

test("with a third party's repository, there is no session to begin", async () => {
  const { start, at } = krillWith(1, false);
  await start();
  expect(await at(0)).toEqual(round);
});

test("the session waits for a clock that is behind Krill's data", async () => {
  const { start, at, state, clockIs } = krillWith(1);
  state.serialAtMs += 2 * hourMs;
  clockIs('unsynchronised');
  await start();
  expect(await at(0)).toEqual([]);
  clockIs('synchronised');
  expect(await at(1)).toEqual(inNewSession);
});

test('a failover reissues nothing, but takes up an interrupted reissue in its session', async () => {
  const [calm, busy] = [krillWith(1), krillWith(1)];
  await busy.start();
  await busy.at(0);
  for (const { start } of [calm, busy]) await start(null);
  expect([await calm.at(1), await busy.at(1)]).toEqual([[], round]);
});

test('many CAs reissue at the pace of a restore', async () => {
  const { start, at, findings } = krillWith(149);
  await start();
  expect([(await at(0)).length, (await at(4)).length]).toEqual([1 + 100, 0]);
  expect(findings().notes).toEqual(['Krill reissues its manifests: 50 CAs to go']);
  expect(await at(5)).toHaveLength(50);
});

test.each<[ClockState, number]>([
  ['unsynchronised', 0],
  ['unmanaged', 0],
  ['synchronised', 2 * hourMs],
])(
  'with a clock that is %s and has jumped by %i ms, only the command reissues',
  async (state, jumpedMs) => {
    const { start, at, findings, clockIs, put, paths } = krillWith(1);
    clockIs(state, jumpedMs);
    await start();
    expect(await at(0)).toEqual(['session_reset']);
    expect(findings()).toEqual({
      faults: [],
      notes: [expect.stringContaining('"krillmanager reissue"')],
    });
    put(paths.reissueOrder, { id: 'by another clock', atMs: Date.now() - hourMs });
    expect(await at(1)).toEqual([]);
    put(paths.reissueOrder, { id: 'now', atMs: Date.now() });
    expect([await at(2), await at(9), await at(20)]).toEqual([inNewSession, round, []]);
    expect(await readReissue(paths)).toMatchObject({ because: null, order: 'now' });
  },
);

test('a clock behind the data is a fault. Once it is synchronised, tasks come forward', async () => {
  const { at, findings, clockIs, put, paths, state } = krillWith(1);
  const pending = `${paths.data}/tasks/pending`;
  state.serialAtMs += 2 * hourMs;
  put(`${pending}/${state.serialAtMs + 10 * hourMs}-sync_c0_with_parent_p`);
  clockIs('unsynchronised');
  expect(await at(0)).toEqual([]);
  expect(findings().faults).toMatchObject([{ code: 'clock-behind' }]);
  clockIs('synchronised');
  expect(await at(1)).toEqual(inNewSession);
  expect(findings().faults).toEqual([]);
  expect((Number.parseInt(String(readdirSync(pending)), 10) - Date.now()) / hourMs).toBeCloseTo(
    10,
    1,
  );
});

test("the usual difference between two nodes' clocks is no jump", async () => {
  const { at, state, put, paths } = krillWith(1);
  state.serialAtMs += 55_000;
  put(`${paths.data}/tasks/pending/${state.serialAtMs + hourMs}-all_cas_renew_objects_if_needed`);
  expect(await at(0)).toEqual([]);
});

test('a CA that fails holds up no other, and is a fault until it is gone', async () => {
  const { start, at, state, findings } = krillWith(2);
  state.failing = 'c0';
  await start();
  expect(await at(0)).toEqual(['session_reset', 'ta/reissue', 'c1/reissue']);
  for (const minutes of [1, 2, 3, 4]) await at(minutes);
  expect(findings().faults).toMatchObject([
    { code: 'reissue-fails', what: expect.stringContaining('c0') },
  ]);
  expect(await at(7)).toEqual(['ta/reissue', 'c1/reissue']);
  state.cas.shift();
  await at(8);
  expect(findings()).toEqual({ faults: [], notes: [] });
});

test('a damaged record does not keep Krill from starting', async () => {
  const { start, at, put, paths } = krillWith(1);
  put(paths.reissue, 'damaged');
  await start();
  expect(await at(0)).toEqual(afterBoot);
});
