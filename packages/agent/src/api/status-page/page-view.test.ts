import { expect, test } from '@jest/globals';
import { heldFault, type Ip, minuteMs, type NodeStatus } from '@krillmanager/core';
import { recordObservation } from '../../status/history.ts';
import { pageView } from './page-view.ts';
import {
  event,
  first,
  historyOf,
  ips,
  nowMs,
  second,
  statusOf,
  third,
  usualHistories,
} from './testing/example-cluster.ts';

const all = (change: Partial<Record<Ip, Partial<NodeStatus> | null>> = {}) =>
  new Map(
    ips.flatMap((ip) => (change[ip] === null ? [] : [[ip, statusOf(ip, change[ip])] as const])),
  );
const usual = { self: first, doing: 'nothing to do', histories: usualHistories(), nowMs };

test('one look tells that all is well, and since when', () => {
  const view = pageView({ ...usual, answers: all() });
  expect(view).toMatchObject({
    tone: 'ok',
    headline: 'All is well',
    since: 'since 2026-12-21 14:07 UTC, for 41\u00a0h',
    serving: '3 of 3 nodes answer relying parties',
    problems: [],
  });
  expect(view.facts).toContainEqual({
    name: 'Krill',
    text: 'on 10.0.0.2 since 2026-12-21 14:03 UTC',
  });
});

test('a node without power is a problem since it went away, with what to do', () => {
  const away = event(third, 'away', [0.2, null]);
  const histories = new Map([first, second].map((ip) => [ip, historyOf([away])]));
  const view = pageView({ ...usual, histories, answers: all({ [third]: null }) });
  expect(view).toMatchObject({
    tone: 'bad',
    headline: 'One problem',
    since: 'since 2026-12-23 07:19 UTC, for 12\u00a0min',
    serving: '2 of 3 nodes answer relying parties',
    problems: [{ where: third, what: 'its agent does not answer' }],
  });
  expect(view.problems[0]?.todo).toContain('systemctl status krillmanager-agent');
  expect(view.events).toEqual([
    expect.objectContaining({ node: third, text: 'does not answer', length: '12\u00a0min so far' }),
  ]);
});

test('a drained server that is off is no problem', () => {
  const own = { drainedNodes: [third] };
  const view = pageView({ ...usual, answers: all({ [first]: own, [third]: null }) });
  expect(view).toMatchObject({ tone: 'note', headline: 'A drained server is off', problems: [] });
  expect(view.nodes[2]?.tone).toBe('note');
});

test.each<[what: string, change: Parameters<typeof all>[0], headline: string]>([
  ['Krill runs nowhere', { [second]: { parts: statusOf(first).parts } }, 'One problem'],
  ['a brick heals', { [third]: { storage: 'healing' } }, 'Bricks are healing'],
  ['the cluster is stopped', { [first]: { stopped: true, parts: [] } }, 'Stopped'],
  ['a service is missing', { [first]: { parts: statusOf(first).parts.slice(1) } }, 'One problem'],
])('when %s, the headline says so', (_what, change, headline) => {
  const view = pageView({ ...usual, answers: all(change) });
  expect(view.headline).toContain(headline);
  expect(view.problems).toHaveLength(headline === 'One problem' ? 1 : 0);
});

test("if this node's look at itself hangs, the others' answers are shown, and it says so", () => {
  const view = pageView({ ...usual, answers: all({ [first]: null }) });
  expect(view.nodes).toHaveLength(3);
  expect(view.problems[0]?.what).toMatch(/^its own state is unknown: Docker or the volume/);
});

test('without any answer it shows what the agent does', () => {
  const view = pageView({ ...usual, answers: new Map(), doing: 'starting' });
  expect(view).toMatchObject({ tone: 'bad', headline: 'No node answers in time', nodes: [] });
  const alone = pageView({ ...usual, self: null, answers: new Map(), doing: 'starting' });
  expect(alone).toMatchObject({ tone: 'note', serving: 'Its agent: starting' });
});

test('events that are over are in the past tense', () => {
  const events = [
    event(first, 'problem', [1, null], 'nginx does not run'),
    event(first, 'problem', [3, 2], 'Docker does not answer'),
    event(first, 'certificate', [4, 4], '2027-02-19T10:00:00Z'),
    event(first, 'release', [5, 5], '1.1.0'),
  ];
  const histories = new Map([[first, historyOf(events)]]);
  expect(pageView({ ...usual, histories, answers: all() }).events.map(({ text }) => text)).toEqual([
    'nginx does not run',
    'had a problem: “Docker does not answer”',
    'got a new certificate, valid until 2027-02-19',
    'changed to release 1.1.0',
  ]);
});

test("if the agent of Krill's node is slow, the page does not claim that Krill is down", () => {
  const view = pageView({ ...usual, answers: all({ [second]: null }) });
  expect(JSON.stringify(view)).not.toContain('runs on no node');
  expect(view.facts).toContainEqual({ name: 'Krill', text: 'unknown: it may run on 10.0.0.2' });
});

test.each<Partial<NodeStatus>>([
  { drainedNodes: [second] },
  { stopped: true },
  { lacksKrillService: true },
  { krillStart: 'reading its CAs' },
])('with %j, Krill does not run on a silent node either', (own) => {
  const view = pageView({ ...usual, answers: all({ [first]: own, [second]: null }) });
  expect(view.facts).toContainEqual({ name: 'Krill', text: 'runs on no node' });
});

test('only the brick that is behind is shown as healing', () => {
  const aheadOf = (...nodes: readonly Ip[]): Partial<NodeStatus> => ({
    storage: 'healing',
    brick: { complete: true, aheadOf: nodes },
    notes: ['a brick is healing: 7 known files to go'],
  });
  const answers = all({ [first]: aheadOf(third), [second]: aheadOf(third), [third]: aheadOf() });
  const { nodes, notes } = pageView({ ...usual, answers });
  expect(nodes.map(({ cells }) => cells[0]?.text)).toEqual([
    'complete brick',
    'complete brick',
    'brick is healing',
  ]);
  expect(notes.map(({ where }) => where)).toEqual(['', third]);
});

test('the arbiter is no complete brick', () => {
  const { nodes } = pageView({ ...usual, answers: all({ [first]: { arbiter: third } }) });
  expect(nodes.map(({ cells }) => cells[0]?.text)).toEqual([
    'complete brick',
    'complete brick',
    'arbiter, no data',
  ]);
});

test.each([
  ['healing', true, 'complete brick, not compared'],
  ['ok', false, 'brick is healing'],
] as const)('the last brick with storage %s and complete %s is "%s"', (storage, complete, text) => {
  const last = { storage, brick: { complete, aheadOf: [second, third] } };
  const answers = all({ [first]: last, [second]: null, [third]: null });
  expect(pageView({ ...usual, answers }).nodes[0]?.cells[0]).toMatchObject({ text, tone: 'note' });
});

test('no line breaks between a number and its unit', () => {
  const { since, facts, events } = pageView({ ...usual, answers: all() });
  const shown = JSON.stringify([since, facts, events]);
  expect(shown).toContain('(4\u00a0h ago)');
  expect(shown).not.toMatch(/\d (s|min|h|days)\b/);
});

test('a silent node keeps the host name that another node remembers', () => {
  const hostnames = { [second]: 'former-name', [third]: 'rpki-c' };
  const histories = new Map([
    [first, historyOf([])],
    [second, { ...historyOf([]), hostnames }],
  ]);
  const answers = all({ [second]: { hostname: 'rpki-b' }, [third]: null });
  const { nodes } = pageView({ ...usual, histories, answers });
  expect(nodes.map(({ hostname }) => hostname)).toEqual(['rpki-1', 'rpki-b', 'rpki-c']);
});

test('a hold is one event, also after its review, and is not called a problem', () => {
  const held = { session: 's', serial: 9, of: 100, removed: 40, points: [] };
  const losses = [{ what: 'ROA payloads', lost: 30, of: 90 }];
  const review = { isHarmless: false, losses, points: [], example: null, waiting: 0 };
  const polls = [[heldFault(held, first)], [heldFault({ ...held, review }, first)], []];
  const heartbeats = { majority: true, nodes: {} };
  const history = polls.reduce<ReturnType<typeof recordObservation>>(
    (before, faults, at) =>
      recordObservation(before, {
        status: statusOf(first, { faults }),
        heartbeats,
        nowMs: nowMs + at * minuteMs,
      }),
    null,
  );
  const histories = new Map([[first, history ?? historyOf([])]]);
  expect(pageView({ ...usual, histories, answers: all() }).events.map(({ text }) => text)).toEqual([
    'held an update: “30 of 90 ROA payloads would vanish, so serial 9 is held”',
  ]);
});
