import { expect, test } from '@jest/globals';
import {
  defaultsVersion,
  fault,
  inNoSwarm,
  type NodeStatus,
  usualSettings,
} from '@krillmanager/core';
import { h1, settings } from '@krillmanager/tasks/testing/settled-view';
import { failedAction } from '../reconcile/attempts.ts';
import { nodeListAge } from '../reconcile/node-list-age.ts';
import { settled, volume } from '../reconcile/testing/settled-node.ts';
import type { View } from '../reconcile/view.ts';
import { nodeStatus } from './node-status.ts';
import type { StatusSources } from './status-sources.ts';

const content = {
  session: null,
  serial: null,
  httpProblem: null,
  certificateProblem: null,
  rsyncProblem: null,
};

/** The status that a member reports. */
function statusOf(seen: Partial<View>, change: Partial<StatusSources>): NodeStatus {
  const view = {
    localState: { serving: { hash: 's', spec: { containers: [] } } },
    addresses: [],
    containers: [],
    missingImages: [],
    attempts: { failed: [] },
    mount: { mounted: true, answering: true },
    volumeProblem: null,
    swarm: inNoSwarm,
    storageTls: null,
    standing: { is: 'unchanged' },
    ...seen,
  } as unknown as View;
  const known = {
    hostname: 'h',
    release: 'r',
    rsync: null,
    krillAnswers: false,
    held: null,
    krillRefusal: null,
  };
  return nodeStatus({ ...known, view, content, storage: 'ok', doing: 'nothing to do', ...change });
}

/** What is wrong, without what to do. */
const problems = (seen: Partial<View>, doing: string, stuck = false): readonly string[] =>
  statusOf(seen, { doing, stuck }).faults.map(({ what }) => what);

test.each([
  ['nothing of ours runs', [], true],
  ['Docker does not say what runs', null, false],
])('a stopped node is healthy: %s', (_what, containers, healthy) => {
  const settings = { stopped: true, defaultsVersion, nodes: [], krill: { mode: 'own' } };
  const localState = { settings, serving: { hash: 's', spec: { containers: [] } } };
  const seen = { localState, containers } as unknown as Partial<View>;
  expect(statusOf(seen, {}).serving.healthy).toBe(healthy);
});

test.each([
  ['healing', 'down', false],
  ['client', 'client', false],
  ['down', 'down', true],
  ['absent', 'absent', false],
] as const)('a stalled mount makes the storage "%s" count as "%s"', (storage, shown, isBlamed) => {
  const mount = { mounted: true, answering: false, sinceMs: 1 };
  const status = statusOf({ mount }, { storage });
  const codes = status.faults?.map(({ code }) => code);
  expect(codes).toContain('volume-silent');
  expect([status.storage, codes?.includes('copy-down')]).toEqual([shown, isBlamed]);
});

test('a volume that holds a process is a problem', () => {
  const mount = { mounted: true, answering: true, sinceMs: 1, holds: 'cat (7)' };
  expect(problems({ mount }, 'mounting the volume')).toEqual([
    'cat (7) was killed, but does not exit because the volume blocks it, mounting the volume',
  ]);
});

test.each([
  ['the new files', 'f1', true],
  ['the former ones', 'f0', false],
])('a node is healthy if NGINX has loaded %s', (_what, loaded, healthy) => {
  const seen = { ...settled, localState: { ...settled.localState, settings: null, loaded } };
  const doing = 'reloading NGINX failed: no';
  const failure = failedAction({ do: 'reload', hash: 'f1' }, 'no');
  const { serving, faults } = statusOf(seen, { doing, failure, stuck: !healthy });
  expect(serving.healthy).toBe(healthy);
  expect(faults).toMatchObject(healthy ? [] : [{ code: 'nginx-reload-fails', what: doing }]);
});

test.each([
  ['private', true],
  ['own', undefined],
])('with tls.mode %s, a node says whether only the cluster knows its authority', (mode, known) => {
  const seen = { localState: { settings: { ...settings, krill: { mode: 'own' }, tls: { mode } } } };
  expect(statusOf(seen as unknown as Partial<View>, {}).privateTls).toBe(known);
});

const failure = { what: 'loading 1 images', error: 'no space left on device' };
const output =
  'services that need krillmanager/nginx:1 cannot run here: loading 1 images failed: no space left on device';

test.each([
  ['at the moment', [], 'loading 1 images failed: no space left on device'],
  ['before, and others have their turn', [failure], 'mounting the volume'],
] as const)('images that could not be loaded are a problem: %s', (_what, failed, doing) => {
  const tried = { failed } as unknown as View['attempts'];
  expect(problems({ missingImages: ['krillmanager/nginx:1'], attempts: tried }, doing)).toEqual([
    output,
  ]);
});

test('a volume of which something cannot be read is a problem', () => {
  const volumeProblem = 'cannot read "tls/server.pem": EIO';
  expect(problems({ volumeProblem }, 'nothing to do')).toEqual([
    'the volume: cannot read "tls/server.pem": EIO',
  ]);
});

test('each failure is a problem, and is reported once', () => {
  const full = 'writing nginx.conf failed: no space left on device';
  expect(problems({}, full, true)).toEqual([full]);
  const mount = { mounted: false, answering: false, sinceMs: 0 };
  const unmounted = 'mounting the volume failed: no quorum';
  expect(problems({ mount }, unmounted, true)).toEqual([`the volume is not mounted, ${unmounted}`]);
});

test('each fault is a text, too, and one that two parts find is there once', () => {
  const full = fault('disk-full', 'the disk is full', 'free disk space there');
  expect(statusOf({}, { faults: [full, full] })).toMatchObject({
    faults: [full],
    problems: ['the disk is full; free disk space there'],
  });
});

test('an action that fails for lack of copies has that as its fault', () => {
  const doing = `recording the Swarm membership on the volume failed: ENOTCONN: socket is not connected, open '/proc/self/fd/9/nodes'`;
  expect(statusOf({}, { doing, stuck: true }).faults).toMatchObject([
    { code: 'volume-copies-missing' },
  ]);
});

test.each([
  [
    'a manager',
    true,
    'rpc error: code = Unavailable desc = no connection',
    'swarm-no-leader',
    /leader/,
  ],
  [
    'a manager',
    true,
    'rpc error: code = Internal desc = bad log',
    'swarm-fails',
    /^Docker Swarm: bad log$/,
  ],
  [
    'a manager',
    true,
    'error while loading TLS certificate in /var/lib/docker/swarm/certificates/swarm-node.crt: certificate (1 - ptt) not valid after Sat, 26 Dec 2026 09:34:00 UTC',
    'swarm-expired',
    /has expired$/,
  ],
  ['a worker', false, 'context deadline exceeded', 'swarm-fails', /deadline exceeded$/],
])('%s (%s) to which Docker says "%s" has the fault %s', (_who, manager, problem, code, what) => {
  const swarm = { ...inNoSwarm, state: 'active', manager, problem } as const;
  expect(statusOf({ swarm }, {}).faults).toMatchObject([
    { code, what: expect.stringMatching(what) },
  ]);
});

const late = 'NGINX: its certificate expired at 2026-01-01T00:00:00.000Z';
const behind = fault('nothing-new', 'nothing new has been published here', 'see why');
const expired = fault('content-expired', 'all that is served here expired', 'see why');
const held = { session: 's', serial: 7, of: 100, removed: 40, points: [] };

test.each<[what: string, change: Partial<StatusSources>, told: readonly string[], ready: boolean]>([
  ['is well', { ageing: { behind: null, expired: null } }, [], true],
  [
    'has a certificate that expired',
    { content: { ...content, certificateProblem: late } },
    ['certificate-dates'],
    true,
  ],
  ['is behind', { ageing: { behind, expired: null } }, [behind.code], true],
  ['has expired', { ageing: { behind, expired } }, [behind.code, expired.code], false],
  [
    'has expired beside Krill, which publishers have to reach',
    { ageing: { behind: null, expired }, krillAnswers: true },
    [expired.code],
    true,
  ],
  [
    'has expired beside Krill, while other nodes have newer content',
    {
      ageing: { behind: null, expired },
      krillAnswers: true,
      faults: [fault('node-behind', '', '')],
    },
    [expired.code, 'node-behind'],
    false,
  ],
  ['is behind by what is held', { held, ageing: { behind, expired: null } }, ['update-held'], true],
  [
    'is not given out',
    { content: { ...content, httpProblem: 'NGINX: no' } },
    ['nginx-fails'],
    false,
  ],
])('/ready and the problems report content that %s', (_what, change, told, ready) => {
  const status = statusOf({}, change);
  expect(status.faults?.map(({ code }) => code)).toEqual(told);
  expect(status.serving.ready).toBe(ready);
});

test.each([
  ['that the volume names, too', settled.volume, 205_000, { nodesReadAgoMs: 6000 }],
  ['while the volume names others by now', volume({ settings: { nodes: [h1] } }), 205_000, {}],
  ['while the volume is out of sight', null, 205_000, {}],
  ['after the clock was set back', settled.volume, 100_000, {}],
])('the age of the list of nodes %s', (_what, seen, nowMs, told) => {
  expect(
    nodeListAge({ localState: { ...settled.localState, settings }, volume: seen }, nowMs),
  ).toEqual(told);
});

test.each([
  [true, 5, false, []],
  [true, 5, true, ['update-held']],
  [true, 61, false, ['update-held']],
  [false, 5, false, ['update-held']],
])(
  'with independent publishers (%s), a hold of %i s with a review (%s) is %j',
  (independent, seconds, isReviewed, codes) => {
    const nowMs = Date.UTC(2026, 0, 1);
    const since = new Date(nowMs - seconds * 1000).toISOString();
    const review = { isHarmless: false, losses: [], points: [], example: null, waiting: 0 };
    const localState = {
      ...settled.localState,
      settings: {
        ...usualSettings,
        ...settings,
        defaultsVersion,
        krill: { mode: 'repository' as const },
        publishers: { independent },
      },
    };
    const { faults } = statusOf(
      { localState, nowMs },
      { held: { ...held, since, ...(isReviewed && { review }) } },
    );
    expect(faults?.map(({ code }) => code)).toEqual(codes);
  },
);

test.each([
  ['has just been started', 0, 1, false, true],
  ['has run for a while', 0, 11, true, undefined],
  ['has just been restarted after a crash', 1, 1, false, undefined],
  ['has run for a while since its crash', 1, 11, true, undefined],
])('a container that %s', (_what, restarts, seconds, healthy, starting) => {
  const nginx = { name: 'nginx', running: true, health: 'starting', startedAtMs: 1000, restarts };
  const view = { containers: [nginx], nowMs: 1000 + 1000 * seconds } as unknown as View;
  expect(statusOf(view, {}).parts).toMatchObject([{ running: true, healthy }]);
  expect(statusOf(view, {}).parts[0]?.starting).toBe(starting);
});
