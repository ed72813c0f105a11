import { describe, expect, test } from '@jest/globals';
import {
  describeFault,
  type Fault,
  type FaultCode,
  fault,
  type Ip,
  type NodeStatus,
  otherFault,
  parseIp,
  refusalFault,
  servingNames,
  summarise,
} from '@krillmanager/core';
import * as fc from 'fast-check';
import { statusText } from './print-status.ts';

const ips = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp);
const part = (name: string) => ({ name, id: name, running: true, healthy: true });
const stack = servingNames(true).map(part);

const node = (ip: Ip, change: Partial<NodeStatus> = {}): NodeStatus => ({
  ip,
  hostname: ip,
  release: '1.0.0-0',
  cluster: { id: 'c1', epoch: 1 },
  nodes: ips,
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  mode: 'own',
  storage: 'ok',
  brick: { complete: true, aheadOf: [] },
  swarm: 'manager',
  session: 's',
  serial: 4,
  rsync: null,
  servingSinceMs: 0,
  serving: { hash: 'h', healthy: true, ready: true },
  parts: ip === ips[1] ? [...stack, part('krill')] : stack,
  problems: [],
  faults: (change.problems ?? []).map(otherFault),
  doing: 'nothing to do',
  ...change,
});

const all = (change: Partial<Record<number, Partial<NodeStatus> | null>> = {}) =>
  new Map(
    ips.flatMap((ip, at) => (change[at] === null ? [] : [[ip, node(ip, change[at])] as const])),
  );

const own = node(ips[0] as Ip);

describe('the status of a cluster', () => {
  test('is ok when every node is online without a problem and everything runs', () => {
    const status = summarise(own, all());
    expect(status).toMatchObject({
      ok: true,
      krill: { node: '10.0.0.2' },
      cluster: { id: 'c1', epoch: 1 },
    });
    expect(status.nodes.map(({ role }) => role)).toEqual(['master', 'slave', 'slave']);
    expect(status.services).toContainEqual({ name: 'nginx', running: 3, desired: 3 });
  });

  test.each<[what: string, change: Partial<Record<number, Partial<NodeStatus> | null>>]>([
    ['a silent node', { 2: null }],
    ['a problem', { 0: { problems: ['the volume does not answer'] } }],
    ['Krill nowhere', { 1: { parts: stack } }],
    ['Krill that waits', { 1: { parts: [...stack, { ...part('krill'), healthy: false }] } }],
    ['a part that is missing', { 0: { parts: stack.slice(1) } }],
    ['another release on one server', { 2: { release: '0.9.0' } }],
    ['a server of another cluster', { 2: { cluster: { id: 'c0', epoch: 1 } } }],
  ])('is not ok with %s', (_what, change) => {
    expect(summarise(own, all(change)).ok).toBe(false);
  });

  test('does not count a refusal to start Krill while Krill answers', () => {
    const krillRefusal = { because: 'of this', todo: 'do that', startOver: false, atMs: 0 };
    const refused = { krillRefusal, problems: ['Krill is not started: of this; do that'] };
    expect(summarise(own, all({ 0: refused })).ok).toBe(true);
    expect(summarise(own, all({ 0: refused, 1: { parts: stack } })).nodes[0]?.problems).toEqual(
      refused.problems,
    );
  });

  test.each<[what: string, at: number, change: Partial<NodeStatus>, problem: RegExp]>([
    [
      'one of three has another release',
      2,
      { release: '0.9.0' },
      /^it has release 0\.9\.0, and the other/,
    ],
    ['one of three is in another cluster', 0, { cluster: { id: 'c0', epoch: 1 } }, /another .*c0/],
  ])('blames the right server when %s', (_what, at, change, problem) => {
    const { nodes } = summarise(node(ips[1] as Ip), all({ [at]: change }));
    expect(nodes.map(({ problems }) => problems.length)).toEqual(ips.map((_, n) => +(n === at)));
    expect(nodes[at]?.problems[0]).toMatch(problem);
  });

  test("does not count another cluster's services as its own", () => {
    const elsewhere = { cluster: { id: 'new', epoch: 1 } };
    const status = summarise(own, all({ 1: elsewhere, 2: elsewhere }));
    expect(status).toMatchObject({ ok: false, krill: { node: null } });
    expect(status.services).toContainEqual({ name: 'nginx', running: 1, desired: 3 });
  });

  test('is ok while copies heal, and warns not to stop another server', () => {
    const status = summarise(own, all({ 1: { storage: 'healing' } }));
    expect(status).toMatchObject({ ok: true, copiesWhole: false });
    expect(statusText(status)).toMatch(/^✓ .* healing: do not stop another server yet/);
    expect(summarise(own, all({ 1: { storage: 'client' } })).copiesWhole).toBe(true);
  });

  test('does not call a brick whole while its disk does not answer', () => {
    const { brick: _, ...stalled } = node(ips[2] as Ip);
    expect(summarise(own, all().set(ips[2] as Ip, stalled)).copiesWhole).toBe(false);
  });

  test('calls the brick of an agent that has just started neither absent nor healing', () => {
    const text = statusText(summarise(own, all({ 1: { storage: 'absent' } })));
    expect(text).toMatch(/^✓ clients are served, but a brick is not checked yet: do not stop/);
    expect(text).toMatch(/10\.0\.0\.2 .* storage not checked yet/);
    const joining = all({ 1: { storage: 'absent', swarm: 'absent' } });
    expect(statusText(summarise(own, joining))).toContain('storage absent');
  });

  test('has no raw error and no internal path', () => {
    const raw = "ENOTCONN: socket is not connected, stat '/proc/7877/fd/26/krill/data'";
    const status = summarise(own, all({ 0: { notes: [raw] }, 1: { problems: [raw] } }));
    expect(JSON.stringify(status)).not.toMatch(/ENOTCONN|\/proc\//);
    expect(statusText(status).match(/not connected to enough bricks/g)).toHaveLength(2);
  });

  test('has no paragraph and no errno in any line, and loses no other word', () => {
    const what = `the parent answers ${'{"error":"x"},'.repeat(60)}`;
    const todo = `see ${'this and '.repeat(60)}that (ENOTCONN). Then run "krillmanager init"`;
    const faults = [fault('ca-exchange-fails', what, todo)];
    const text = statusText(summarise(own, all({ 0: { faults, notes: [todo] } })));
    expect(Math.max(...text.split('\n').map(({ length }) => length))).toBeLessThan(330);
    expect(text).not.toContain('ENOTCONN');
    expect(text).toContain('\n    Then run "krillmanager init"\n    [ca-exchange-fails] ');
    expect(text.replaceAll(/\s/g, '')).toContain(what.replaceAll(' ', ''));
  });

  test('says once that Krill is starting', () => {
    const status = summarise(own, all({ 1: { parts: stack, krillStart: 'Krill is starting' } }));
    expect(statusText(status)).toContain('  ! 10.0.0.2: Krill is starting\n');
  });

  test('finds Krill while only its Docker hangs', () => {
    const status = summarise(own, all({ 1: { parts: [], runsUnlistedKrill: true } }));
    expect(status.krill.node).toBe(ips[1]);
    expect(statusText(status)).not.toContain('runs on no node');
  });

  test('is not healthy while no node leads the Swarm', () => {
    const follower = { leadsSwarm: false };
    const faultsWith = (last: object) =>
      summarise(own, all({ 0: follower, 1: follower, 2: last })).faults;
    expect(faultsWith(follower)).toMatchObject([{ code: 'swarm-no-leader' }]);
    expect(faultsWith({ leadsSwarm: true })).toEqual([]);
    // Its Docker does not answer.
    expect(faultsWith({})).toEqual([]);
  });

  test("does not claim that Krill is down if its node's agent is only slow", () => {
    const text = statusText(summarise(own, all({ 1: null }), ips[1]));
    expect(text).toContain('Krill was not found on the nodes that answer');
    expect(text).not.toContain('runs on no node');
    expect(statusText(summarise(own, all({ 1: null })))).not.toContain('runs on no node');
    expect(statusText(summarise(own, all({ 1: { parts: stack } })))).toContain('runs on no node');
  });

  test('shows only the brick that is behind as healing', () => {
    const healing = (aheadOf: readonly Ip[], files: number): Partial<NodeStatus> => ({
      storage: 'healing',
      brick: { complete: true, aheadOf },
      notes: [`a brick is healing: ${files} known files to go`],
    });
    const behind = ips.slice(2);
    const status = summarise(
      own,
      all({ 0: healing(behind, 7), 1: healing(behind, 9), 2: healing([], 8) }),
    );
    const text = statusText(status);
    expect(text.match(/(?<=storage )\w+/g)).toEqual(['ok', 'ok', 'healing']);
    expect(text.match(/.*known files.*/g)).toEqual([
      '  ! 10.0.0.3: a brick is healing: 7 known files to go',
    ]);
    expect(status.nodes.map(({ storage }) => storage)).toEqual(['healing', 'healing', 'healing']);
  });

  test('does not call the only brick that is left healing', () => {
    const last = { storage: 'healing', brick: { complete: true, aheadOf: ips.slice(1) } } as const;
    const text = statusText(summarise(own, all({ 0: last, 1: null, 2: null })));
    expect(text).toMatch(/10\.0\.0\.1 .* storage up \(not compared\)/);
  });

  test.each<[string, Parameters<typeof all>[0]]>([
    ['ok (syncing)', {}],
    ['ok (behind)', { 1: { brick: { complete: true, aheadOf: ips.slice(2) } } }],
    ['ok (behind)', { 1: { brick: { complete: true, aheadOf: null } } }],
    ['down (behind)', { 2: { storage: 'down', brick: { complete: true, aheadOf: [] } } }],
  ])('shows a brick that has just missed a write as %s with %j', (text, change) => {
    const source = { brick: { complete: true, aheadOf: ips.slice(2), isLeadBrief: true } };
    const target = { brick: { complete: true, aheadOf: [] } };
    const status = summarise(own, all({ 0: source, 1: source, 2: target, ...change }));
    expect(statusText(status)).toContain(`storage ${text}`);
    expect([status.copiesWhole, status.nodes[2]?.copy]).toEqual([false, 'behind']);
  });

  describe('with a drained server', () => {
    const drainer = node(ips[0] as Ip, { drainedNodes: ips.slice(2) });

    test('is ok while it is off, and warns not to stop another server', () => {
      const status = summarise(drainer, all({ 2: null }));
      expect(status).toMatchObject({ ok: true, copiesWhole: false });
      expect(status.services).toContainEqual({ name: 'nginx', running: 2, desired: 2 });
      expect(statusText(status)).toMatch(
        /^✓ clients are served, but a drained server is off: do not stop/,
      );
      expect(statusText(status)).toContain('! 10.0.0.3: drained: it may be off');
    });

    test('is not ok if the others miss it, or if another one is off', () => {
      const missed = { 0: { problems: ['the volume takes no writes'] }, 2: null };
      expect(summarise(drainer, all(missed)).ok).toBe(false);
      expect(summarise(drainer, all({ 1: null })).ok).toBe(false);
    });
  });

  test('shows a note once, with the nodes that say it', () => {
    const output = { notes: ['rsync follows'] };
    const status = summarise(own, all({ 0: output, 2: output }));
    expect(status.ok).toBe(true);
    expect(statusText(status)).toContain('  ! 10.0.0.1, 10.0.0.3: rsync follows');
  });

  describe('whose own certificate is renewed from files', () => {
    const expiresAt = '2030-01-01T00:00:00.000Z';
    const gone = { certificateSource: { file: '/le/fullchain.pem', present: false, expiresAt } };
    const here = { certificateSource: { file: '/le/fullchain.pem', present: true } };

    test('is not ok when no server has them, and says what to do', () => {
      const status = summarise(own, all({ 0: gone, 1: gone, 2: gone }));
      expect(status.ok).toBe(false);
      expect(statusText(status)).toMatch(
        /✗ no server has \/le\/fullchain\.pem.* expires at 2030-01-01\S+ and.*put certificate and key/,
      );
    });

    test.each<[string, Partial<Record<number, Partial<NodeStatus> | null>>]>([
      ['one has them', { 0: gone, 1: here, 2: gone }],
      ['one that may have them is silent', { 0: gone, 1: gone, 2: null }],
      ['one does not say so yet', { 0: gone, 1: gone }],
    ])('has no such problem when %s', (_when, change) => {
      expect(summarise(own, all(change)).problems).toEqual([]);
    });
  });

  test('shows which values of a silent node are unknown', () => {
    expect(summarise(own, all({ 2: null })).nodes[2]).toEqual({
      ip: '10.0.0.3',
      role: 'slave',
      online: false,
      copy: 'unknown',
      storage: 'down',
      swarm: 'down',
      session: null,
      serial: null,
      problems: [expect.stringMatching(/^its agent does not answer; see whether/)],
      release: null,
      notes: [],
    });
  });

  test('does not check the repository of a third party', () => {
    const parts = servingNames(false).map(part);
    const answers = new Map(
      ips.map((ip, at) => [
        ip,
        node(ip, {
          mode: 'third-party',
          session: null,
          serial: null,
          parts: at === 1 ? [...parts, part('krill')] : parts,
        }),
      ]),
    );
    const status = summarise(node(ips[0] as Ip, { mode: 'third-party' }), answers);
    expect(status).toMatchObject({ ok: true, uris: { rrdp: null, rsync: null } });
    expect(status.services.map(({ name }) => name)).toEqual(['krill', ...servingNames(false)]);
    expect(statusText(status)).not.toMatch(/rsync|rrdp|content/i);
  });

  test('shows the next step of the CA on the node that runs Krill, and stays ok', () => {
    const ca = { handle: 'main', lacks: 'resources' } as const;
    const left = { ca: { ...ca, lacks: 'parent' } } as const;
    const status = summarise(own, all({ 0: left, 1: { ca } }));
    expect(status).toMatchObject({ ok: true, ca });
    expect(statusText(status)).toContain('\n    krillc parents statuses --ca main\n');
    const done = summarise(own, all({ 1: { ca: { ...ca, lacks: null } } }));
    expect(statusText(done)).not.toContain('Next');
  });

  test.each([
    [['tls', 'log'], '! /km.yaml differs from what was applied (tls, log): "krillmanager init"'],
    [null, '! /km.yaml is not valid: see "krillmanager config check"'],
  ])('reports a file that differs from the applied settings: %j', (keys, expected) => {
    const status = { ...summarise(own, all()), configuration: { file: '/km.yaml', keys } };
    expect(statusText(status)).toContain(expected);
  });

  test('is readable', () => {
    const text = statusText(summarise(own, all({ 2: null })));
    expect(text).toContain('✗ not all is well  (cluster c1)');
    expect(text).toMatch(
      /10\.0\.0\.2 {2}slave {3}online {3}storage ok {4}manager {2}serial 4 {4}Krill/,
    );
    expect(text).toContain('✗ 10.0.0.3: its agent does not answer');
    expect(text).toMatch(/nginx +2\/3/);
  });
});

describe('the faults of a cluster', () => {
  const having = (...faults: readonly Fault[]) => ({ faults, problems: faults.map(describeFault) });
  const full = fault('disk-full', 'the disk is full', 'free disk space there');
  const krillRefusal = { because: 'of this', todo: 'do that', startOver: false, atMs: 0 };
  const krill = { parts: [...stack, part('krill')] };

  test.each<[what: string, change: Parameters<typeof all>[0], faults: readonly object[]]>([
    ['nothing is wrong', {}, []],
    ['a node is silent', { 2: null }, [{ code: 'node-down', node: '10.0.0.3' }]],
    ['Krill runs nowhere', { 1: { parts: stack } }, [{ code: 'krill-not-running', node: null }]],
    [
      'Krill does not leave a dead node',
      { 1: null },
      [{ code: 'node-down' }, { code: 'krill-not-running' }],
    ],
    [
      'Krill starts',
      { 1: { parts: stack, krillStart: '3 MB read' } },
      [{ code: 'krill-not-running', todo: 'wait: it is starting on 10.0.0.2' }],
    ],
    ['Krill runs twice', { 0: krill }, [{ code: 'service-surplus' }]],
    [
      'a service is missing',
      { 0: { parts: stack.filter(({ name }) => name !== 'rsyncd') } },
      [{ code: 'service-missing', node: '10.0.0.1', what: 'rsyncd does not run' }],
    ],
    [
      'Docker does not answer',
      { 0: { parts: [], ...having(fault('docker-down', 'Docker does not answer', 'see it')) } },
      [{ code: 'docker-down' }],
    ],
    ['a refusal is over', { 0: { krillRefusal, ...having(refusalFault(krillRefusal)) } }, []],
  ])('when %s', (_what, change, faults) => {
    expect(summarise(own, all(change))).toMatchObject({ ok: faults.length === 0, faults });
  });

  test.each<[code: string, change: Partial<NodeStatus>]>([
    ['stopped', { stopped: true }],
    ['no-cluster', { cluster: null, nodes: [] }],
  ])('%s is a fault, which only the first line says', (code, change) => {
    const status = summarise({ ...own, ...change }, code === 'stopped' ? all() : new Map());
    expect(status).toMatchObject({ ok: false, faults: [{ code, node: null }] });
    expect(statusText(status).match(/✗/g)).toHaveLength(1);
  });

  test('are printed once, with nodes, code and manual, while each node keeps its text', () => {
    const status = summarise(own, all({ 0: having(full), 2: having(full) }));
    expect(statusText(status).split('\n\n')).toContain(
      [
        '  ✗ 10.0.0.1, 10.0.0.3: the disk is full; free disk space there',
        '    [disk-full] /opt/krillmanager/current/docs/runbooks/disk-full.md',
      ].join('\n'),
    );
    expect(statusText(status)).toContain('run "krillmanager explain disk-full"');
    expect(status.nodes.map(({ problems }) => problems.length)).toEqual([1, 0, 1]);
  });

  test('of other releases are printed as they came', () => {
    const later = having({ code: 'hsm-away', what: 'the HSM is away', todo: 'plug it in' });
    const text = statusText(summarise(own, all({ 0: later, 2: { problems: ['old words'] } })));
    expect(text).toContain('✗ 10.0.0.1: the HSM is away; plug it in\n    [hsm-away] ');
    expect(text).toContain('✗ 10.0.0.3: old words\n    [other] ');
  });

  test('are empty only if no node has a problem and all services run', async () => {
    const codes: readonly FaultCode[] = [
      'volume-copies-missing',
      'copy-down',
      'update-held',
      'other',
    ];
    const change = fc.oneof(
      { weight: 6, arbitrary: fc.constant({}) },
      fc.constantFrom(null, { release: '2' }, { cluster: { id: 'c2', epoch: 1 } }),
      fc.subarray(krill.parts).map((parts) => ({ parts })),
      fc
        .subarray([...codes])
        .map((some) => having(...some.map((code) => fault(code, code, 'act')))),
    );
    await fc.assert(
      fc.property(fc.tuple(change, change, change), fc.subarray(ips), (changes, drainedNodes) => {
        const status = summarise({ ...own, drainedNodes }, all({ ...changes }));
        const isHealthy =
          [status, ...status.nodes].every(({ problems }) => problems.length === 0) &&
          status.services.every(({ running, desired }) => running === desired);
        expect([status.ok, status.faults.length === 0]).toEqual([isHealthy, isHealthy]);
      }),
      { seed: 1, numRuns: 1000 },
    );
  });
});

test('the newest backup is shown, and the newest copy off site', () => {
  const [older, newer] = ['2026-12-22T01:00:00Z', '2026-12-23T01:00:00Z'];
  const here = { 0: { lastBackup: newer }, 1: { lastBackup: older } };
  expect(summarise(own, all(here)).backup).toEqual({ at: newer, nodes: ips.slice(0, 2) });
  const copied = { ...here, 1: { lastBackup: older, lastCopiedBackup: older } };
  const status = summarise(own, all(copied));
  expect(status.backup).toMatchObject({ copiedAt: older });
  expect(statusText({ ...status, ca: null })).toContain('; the newest off-site backup was made ');
  const never = { 0: { lastBackup: newer, lastCopiedBackup: null } };
  expect(summarise(own, all(never)).backup).toMatchObject({ copiedAt: null });
});

describe('damaged data of Krill', () => {
  const krillDamage = 'cas/ca/command-7.json is empty, and deleting empty files does not repair it';
  const backup = (day: number) => ({
    lastBackup: `2026-12-${day}T03:00:00Z`,
    lastBackupFile: `/b/backup-202612${day}-030000.tgz`,
  });

  test('is named with the newest backup and the command', () => {
    const answers = all({ 0: backup(23), 1: { krillDamage }, 2: backup(24) });
    expect(summarise(own, answers)).toMatchObject({
      ok: false,
      problems: [
        'Krill\'s data is damaged: cas/ca/command-7.json is empty, and deleting empty files does not repair it; the newest backup is of 2026-12-24T03:00:00Z: on 10.0.0.3, run "krillmanager restore /b/backup-20261224-030000.tgz"',
      ],
    });
  });

  test('is over once a Krill runs elsewhere without it', () => {
    expect(summarise(own, all({ 0: { krillDamage } }))).toMatchObject({ ok: true, problems: [] });
  });
});
