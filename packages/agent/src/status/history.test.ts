import { expect, test } from '@jest/globals';
import type { NodeStatus } from '@krillmanager/core';
import { fault, minuteMs, parseOrNull } from '@krillmanager/core';
import type { SeenByHeartbeats } from '@krillmanager/tasks';
import {
  first,
  nowMs,
  second,
  statusOf,
  third,
} from '../api/status-page/testing/example-cluster.ts';
import {
  daySlots,
  type History,
  historySchema,
  recordObservation,
  servingSinceMsOf,
  slotMs,
} from './history.ts';

const seen = (seenMs: number) => ({
  seenMs,
  skewMs: 0,
  volume: true,
  manager: true,
  majority: true,
});
const together: SeenByHeartbeats = {
  majority: true,
  nodes: { [second]: seen(100), [third]: seen(100) },
};

/** What is known after these looks, a minute apart. */
function after(
  ...polls: readonly { status?: Partial<NodeStatus>; heartbeats?: SeenByHeartbeats }[]
): History {
  const last = polls.reduce<History | null>(
    (before, { status, heartbeats = together }, at) =>
      recordObservation(before, {
        status: statusOf(first, status),
        heartbeats,
        nowMs: nowMs + at * minuteMs,
      }),
    null,
  );
  if (last === null) throw new Error('no history');
  return last;
}

const events = (history: History) =>
  history.events.map(({ node, kind, text, fromMs, toMs }) => [
    ...[node, kind, text, Math.round((fromMs - nowMs) / minuteMs)],
    toMs === null ? null : (toMs - nowMs) / minuteMs,
  ]);

const problem = (text: string) => ({ status: { problems: [text] } });

test('a problem lasts while its numbers change, and also if it comes back soon', () => {
  expect(events(after(problem('behind for 20 s'), problem('behind for 80 s')))).toEqual([
    [first, 'problem', 'behind for 80 s', 0, null],
  ]);
  expect(events(after(problem('it flaps'), {}, problem('it flaps'), {}))).toEqual([
    [first, 'problem', 'it flaps', 0, 3],
  ]);
});

test('a node that goes away is an event since its last heartbeat', () => {
  const without = { ...together, nodes: { ...together.nodes, [third]: seen(minuteMs) } };
  expect(events(after({}, { heartbeats: without }, {}))).toEqual([[third, 'away', '', 0, 2]]);
  const again = after({}, { heartbeats: without }, {}, { heartbeats: without });
  expect(events(again)).toEqual([
    [third, 'away', '', 0, 2],
    [third, 'away', '', 2, null],
  ]);
});

test('a restart of the agent does not end the absence of a node, nor begin one', () => {
  const absent = { ...together, nodes: { ...together.nodes, [third]: seen(minuteMs) } };
  const unknown = { majority: true, nodes: { [second]: null, [third]: null } };
  expect(events(after({}, { heartbeats: absent }, { heartbeats: unknown }))).toEqual([
    [third, 'away', '', 0, null],
  ]);
});

test('a node that is cut off from the majority does not blame them', () => {
  const alone = { majority: false, nodes: { [second]: seen(minuteMs), [third]: seen(minuteMs) } };
  expect(events(after({}, { heartbeats: alone }))).toEqual([]);
});

test('a second fault does not end the absence of a node', () => {
  const absent = { ...together, nodes: { ...together.nodes, [third]: seen(minuteMs) } };
  const alone = { majority: false, nodes: { [second]: seen(minuteMs), [third]: seen(minuteMs) } };
  expect(events(after({}, { heartbeats: absent }, { heartbeats: alone }))).toEqual([
    [third, 'away', '', 0, null],
  ]);
});

test('a new certificate and a new release are events, but not the first ones', () => {
  const certificate = { names: [], issuer: 'x', notAfter: '2028-01-01', renewAt: null };
  expect(events(after({}, { status: { certificate, release: '1.1.0' } }))).toEqual([
    [first, 'certificate', '2028-01-01', 1, 1],
    [first, 'release', '1.1.0', 1, 1],
  ]);
});

test('each start of Krill is an event', () => {
  const krill = (startedAt: string) => ({
    status: { parts: [{ name: 'krill', id: 'k', running: true, healthy: true, startedAt }] },
  });
  const history = after(krill('2026-12-23T07:00:00Z'), krill('2026-12-23T07:31:50Z'));
  expect(history.events.map(({ kind, toMs }) => [kind, toMs === null])).toEqual([
    ['krill', false],
    ['krill', true],
  ]);
});

test('it stays small: a day of serials, and the last events', () => {
  let history: History | null = null;
  for (let at = 0; at < 1000; at += 1) {
    const status = statusOf(first, {
      serial: at,
      problems: ['x'.repeat((at % 100) + 1).repeat(10)],
    });
    const times = { nowMs: nowMs + at * slotMs };
    history = recordObservation(history, { status, heartbeats: together, ...times });
  }
  expect(history?.serials).toHaveLength(daySlots);
  expect(history?.serials.at(-1)?.[1]).toBe(999);
  expect(history?.events).toHaveLength(50);
  expect(JSON.stringify(history).length).toBeLessThan(30_000);
});

test('another cluster begins a new history, and a server in none has none', () => {
  const other = { id: 'c2', epoch: 1 };
  const history = after(problem('old'), { status: { cluster: other } });
  expect([history.cluster, history.events]).toEqual(['c2', []]);
  const free = { status: statusOf(first, { cluster: null }), heartbeats: together };
  expect(recordObservation(history, { ...free, nowMs })).toBeNull();
});

/** The new events at each of these states, a minute apart. The agent restarts between them. */
function timelineFrom(start: History | null, states: readonly Partial<NodeStatus>[]) {
  let history = start;
  return states.map((state, minute) => {
    const lines: string[] = [];
    history = recordObservation(parseOrNull(JSON.stringify(history), historySchema), {
      status: statusOf(first, state),
      heartbeats: together,
      nowMs: nowMs + minute * minuteMs,
      addEvent: ({ kind, code }) => lines.push(`${kind} ${code}`),
    });
    return lines.join();
  });
}

const timelineOf = (...states: readonly Partial<NodeStatus>[]) => timelineFrom(after({}), states);

const notServing = {
  serving: { hash: 'h', healthy: false, ready: false },
  faults: [fault('nginx-fails', 'NGINX: ECONNREFUSED', '')],
};

test.each([
  ['has never been empty', undefined, 5000],
  ['was empty before it first served', '1970-01-01T00:00:04Z', 5000],
  ['has lost its content since', '1970-01-01T00:00:09Z', 9000],
  ['reports no time', 'soon', 5000],
])('a node whose krillsync %s has served without a gap since then', (_what, emptyAt, sinceMs) => {
  expect(servingSinceMsOf({ servingSinceMs: 5000 }, { emptyAt })).toBe(sinceMs);
});

test("a new node's services have no faults until they were healthy, or ten minutes have passed", () => {
  expect(timelineFrom(null, [notServing, {}, notServing])).toEqual(['', '', 'fault nginx-fails']);
  expect(timelineFrom(null, Array(12).fill(notServing)).indexOf('fault nginx-fails')).toBe(10);
  const faults = [fault('disk-full', 'it is full', '')];
  expect(timelineFrom(null, [{ ...notServing, faults }])).toEqual(['fault disk-full']);
});

test('an open fault in a history of 1.3.0 continues, ends and recurs', () => {
  const { isStarting: _, ...history } = after({}, { status: notServing });
  expect(timelineFrom(history, [notServing, {}, notServing])).toEqual([
    '',
    'cleared nginx-fails',
    'fault nginx-fails',
  ]);
});

const stall = { ...fault('disk-stalls', 'it stalls', ''), about: [third] };
const unreadable = fault('volume-unreadable', 'it is unreadable', '');

test('a fault whose wording changes is not cleared', () => {
  expect(
    timelineOf({ faults: [stall] }, { faults: [{ ...stall, what: 'it is slow' }] }, {}),
  ).toEqual(['fault disk-stalls', 'fault disk-stalls', 'cleared disk-stalls']);
});

test('a consequence is an event only without its cause, which does not clear it', () => {
  const both = { faults: [stall, unreadable] };
  expect(timelineOf(both, { faults: [unreadable] }, both)).toEqual([
    'fault disk-stalls',
    'cleared disk-stalls,fault volume-unreadable',
    'fault disk-stalls',
  ]);
});

test('a few missed writes neither begin nor end a heal', () => {
  const [brief, lasting] = [true, false].map((isLeadBrief) => ({
    storage: 'healing' as const,
    brick: { complete: true, aheadOf: [third], isLeadBrief },
  })) as unknown as [NodeStatus, NodeStatus];
  const lines = timelineOf(brief, lasting, brief, {});
  expect(lines.map((line) => line.includes('heal'))).toEqual([false, true, false, true]);
});

test('a disk that does not answer in time neither begins nor ends a heal', () => {
  const late = { storage: 'healing', brick: undefined } as unknown as NodeStatus;
  const ahead = { ...late, brick: { complete: true, aheadOf: [third] } };
  const lines = timelineOf(late, ahead, late, ahead, {});
  expect(lines.map((line) => line.includes('heal'))).toEqual([false, true, false, false, true]);
});

test('a heal does not end while its state is unknown, or its node is degraded', () => {
  const behind = {
    storage: 'healing',
    brick: { complete: true, aheadOf: [third] },
  } as unknown as NodeStatus;
  const lines = timelineOf(behind, { storage: 'down' }, { faults: [stall] }, behind, {});
  expect(lines.map((line) => line.includes('heal'))).toEqual([true, false, false, false, true]);
});
