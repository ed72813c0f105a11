import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { describe, expect, test } from '@jest/globals';
import { fault } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { settled } from '../reconcile/testing/settled-node.ts';
import type { View } from '../reconcile/view.ts';
import type { Serving } from '../status/status-sources.ts';
import { type ReadyPorts, readyRoute } from './ready-route.ts';
import { type Answer, httpServer } from './serve.ts';

const never = () => new Promise<never>(() => undefined);
const served = (httpProblem: string | null): Serving => ({
  content: { session: 's', serial: 1, httpProblem, certificateProblem: null, rsyncProblem: null },
  krillAnswers: false,
});
const looking = (found: Serving) => ({ poll: async () => found, last: () => null });
const withSettings = (more: object) => () =>
  ({ ...settled, localState: { settings: { ...settled.localState.settings, ...more } } }) as View;

const routeWith = (change: Partial<ReadyPorts>, query = '') => {
  const { '/ready': route } = readyRoute({
    view: () => settled,
    serving: looking(served(null)),
    isForeign: () => false,
    status: async () => ({ problems: [] }),
    faults: () => [],
    doing: () => 'starting',
    clock: { now: () => 0 },
    ...change,
  });
  return async () => route?.(new URLSearchParams(query));
};

const silent = fault('volume-silent', 'the volume does not answer', 'wait');
const refused = served('NGINX: refused');

test.each<readonly [string, Partial<ReadyPorts>, number, readonly RegExp[]]>([
  ['it serves', {}, 200, []],
  ['Docker or the volume hang', { status: never, faults: () => [silent] }, 200, [/the volume/]],
  ['ROAs are not checked', { faults: () => [fault('roas-unchecked', 'no', 'audit')] }, 200, []],
  ['its status fails', { status: () => Promise.reject(new Error('no')) }, 200, []],
  ['NGINX fails meanwhile', { status: never, serving: looking(refused) }, 503, [/NGINX: refused/]],
  [
    'TLS fails',
    {
      status: never,
      serving: looking(served('NGINX: error:0480006C:PEM routines::no start line')),
    },
    503,
    [/^NGINX: TLS error \(no start line\)$/],
  ],
  ['NGINX is late', { serving: { poll: never, last: () => served(null) } }, 200, []],
  ['NGINX is late again', { serving: { poll: never, last: () => refused } }, 503, [/refused/]],
  ['nothing is known', { status: never, serving: { poll: never, last: () => null } }, 503, [/yet/]],
  ['the agent starts', { view: () => null }, 503, [/starting/]],
  ['it is in another cluster', { isForeign: () => true }, 503, []],
  ['it is drained', { view: withSettings({ drained: settled.addresses }) }, 503, [/undrain/]],
  [
    'it is stopped',
    { view: withSettings({ stopped: true }), serving: looking(refused) },
    503,
    [/krillmanager start/],
  ],
])('/ready answers if %s', async (_case, change, status, problems) => {
  expect(await routeWith(change)()).toEqual({
    status,
    body: { ready: status === 200, problems: problems.map((each) => expect.stringMatching(each)) },
    publicBody: { ready: status === 200 },
  });
});

test.each([
  ['is healthy', {}, 200],
  ['is cut off', { isCutOff: () => true }, 503],
  ['has a stalled disk', { isDiskStalled: () => true }, 503],
])('/ready?preferred of a ready node that %s', async (_case, change, status) => {
  expect(await routeWith(change)()).toMatchObject({ status: 200 });
  expect(await routeWith(change, 'preferred')()).toMatchObject({ status, body: { ready: true } });
});

test('/ready does not contain the id of the cluster', async () => {
  const problems = ['the volume belongs to cluster 8a9c2a2e-6a3c-4a11-9a53-2b9b6a4b8f11'];
  expect(await routeWith({ status: async () => ({ problems }) })()).toMatchObject({
    body: { problems: ['the volume belongs to cluster 8a9c2a2e…'] },
  });
});

describe('over HTTP', () => {
  const troubled = { status: never, faults: () => [silent], isCutOff: () => true };

  async function ask(change: Partial<ReadyPorts>, query: string, isKnown: boolean) {
    const route = routeWith(change, query) as () => Promise<Answer>;
    await using server = httpServer({ '/ready': route }, undefined, () => isKnown);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const response = await fetch(`http://127.0.0.1:${port}/ready`);
    return [response.status, await response.json()];
  }

  test.each([
    ['', 200],
    ['preferred', 503],
  ])('/ready?%s gives a stranger the same status, and only the verdict', async (query, status) => {
    const problems = [expect.stringContaining('the volume does not answer')];
    expect(await ask(troubled, query, true)).toEqual([
      status,
      { ready: true, cutOff: true, problems },
    ]);
    expect(await ask(troubled, query, false)).toEqual([status, { ready: true }]);
  });

  test('a stranger does not get the text of an error', async () => {
    const serving = { poll: () => Promise.reject(new Error('/secret/path')), last: () => null };
    expect(await ask({ serving }, '', true)).toEqual([500, { error: 'Error: /secret/path' }]);
    expect(await ask({ serving }, '', false)).toEqual([
      500,
      { error: expect.not.stringContaining('secret') },
    ]);
  });
});

test('many requests cause one look at the node', async () => {
  let polls = 0;
  const poll = async () => {
    polls += 1;
    return served(null);
  };
  await Promise.all(
    Array.from({ length: 100 }, routeWith({ serving: { poll, last: () => null } })),
  );
  expect(polls).toBe(1);
});

describe('the health check of a service address', () => {
  const script = `${import.meta.dirname}/../../../../templates/service-address/krillmanager-address`;
  // NGINX answers, and rsyncd does on port 8873. A round takes 5 s.
  const rounds = `. "$1"; settings=$2 round=0; shift 2
    fetch() { case $* in */ready) echo "$body" ;; *:8873) echo @RSYNCD: ;; esac; }
    ss() { :; }
    read_uptime() { uptime_seconds=$((5 * round)); }
    for body; do ((++round)); decide; printf '%s ' "$next"; done`;

  /** Its state after each answer of the agent. Null is silence. */
  async function states(answers: readonly (Partial<ReadyPorts> | null)[], settings = {}) {
    const file = `${temporaryDirectory()}/settings.json`;
    writeFileSync(file, JSON.stringify({ ports: { https: 443, rsync: 8873 }, ...settings }));
    const bodies = await Promise.all(
      answers.map(async (change) =>
        change ? JSON.stringify((await routeWith(change)())?.body) : '',
      ),
    );
    return String(
      execFileSync('bash', ['--norc', '-c', rounds, 'bash', script, file, ...bodies]),
    ).trim();
  }

  const drained = { view: withSettings({ drained: settled.addresses }) };
  const aside = { faults: () => [fault('node-aside', 'it refuses', 'wait')] };

  test('withdraws while the node refuses clients, and no longer', async () => {
    expect(await states([{}, aside, null, null, null])).toBe('ready down down down standby');
    expect(await states([{ ...aside, ...drained }, drained])).toBe('down standby');
    expect(await states([aside, { isDiskStalled: () => true }, {}])).toBe('down standby ready');
  });

  test.each([
    ['is drained', drained],
    ['is cut off', { isCutOff: () => true }],
  ])('gives way at once if the node %s', async (_case, change) => {
    expect(await states([{}, change, null, {}])).toBe('ready standby standby ready');
  });

  test.each([
    ['the agent starts', { view: () => null }],
    ['the disk stalls', { isDiskStalled: () => true }],
  ])('gives way at the fifth answer if %s', async (_case, change) => {
    expect(await states([{}, ...Array(5).fill(change)])).toBe(`${'ready '.repeat(5)}standby`);
  });

  test('asks rsyncd at its configured port while the agent is silent', async () => {
    const answers = [{}, null, null];
    const ports = { rsync: 873 };
    expect(await states([null])).toBe('standby');
    expect(await states(answers)).toBe('ready ready ready');
    expect(await states(answers, { ports })).toBe('ready ready down');
    expect(await states(answers, { ports, krill: { mode: 'third-party' } })).toBe(
      'ready ready ready',
    );
  });
});
