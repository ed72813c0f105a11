import { describe, expect, test } from '@jest/globals';
import { type NodeFacts, paths } from '@krillmanager/core';
import {
  cluster,
  factsOf,
  h1,
  h2,
  h3,
  nowMs,
  statusOf,
} from '@krillmanager/core/testing/three-nodes';
import type { Observed } from '../state/observed.ts';
import { desired, except, formed, peer, thirdIsDead, untouched } from '../testing/observations.ts';
import { serverWarnings } from './check-node-server.ts';
import { preflight, preflightHere } from './preflight.ts';

/** The clocks differ as the facts say. */
const skewed = (observed: Observed): Observed => {
  const { facts } = observed;
  return { ...observed, skewMs: new Map([...facts].map(([ip, f]) => [ip, f.clockMs - nowMs])) };
};

const findings = (observed: Observed) =>
  preflight(skewed(observed), desired).map(({ message, hint }) => ({ message, hint }));

const only = (observed: Observed, message: string, hint: string): void => {
  expect(findings(observed)).toEqual([
    { message: expect.stringContaining(message), hint: expect.stringContaining(hint) },
  ]);
};

/** Untouched servers, of which the second has other facts. */
const second = (change: Partial<NodeFacts>): Observed => ({
  ...untouched,
  facts: except(untouched.facts, h2, factsOf(h2, change)),
});

const docker = (change: object): Partial<NodeFacts> => ({
  docker: { ...(factsOf(h2).docker as NonNullable<NodeFacts['docker']>), ...change },
});
const disk = (path: string, freeBytes = 2 ** 40) => ({ path, freeBytes, totalBytes: 2 ** 40 });
const gluster = (version: string, peers: readonly string[] = []): Partial<NodeFacts> => ({
  gluster: { version, peers, connected: [], family: 'ipv4' },
});

describe('servers that are ready', () => {
  test.each([
    ['untouched', untouched],
    ['formed', formed],
    ['formed, one of them dead', { ...formed, ...thirdIsDead }],
    ['formed, the volume not mounted here', { ...formed, mounted: false, contents: null }],
    ['formed, observed by another manager', { ...formed, self: h2, peers: [peer(h1), peer(h3)] }],
  ])('%s', (_what, observed) => {
    expect(findings(observed)).toEqual([]);
  });
});

/** The findings as the operator reads them. */
const told = (observed: Observed): string =>
  findings(observed)
    .map(({ message, hint }) => `${message}\n  ${hint}\n`)
    .join('');

describe('a server that is not ready', () => {
  test.each<readonly [string, Partial<NodeFacts>]>([
    ['another release', { release: '1.0.1-x' }],
    ['no Docker', { docker: null }],
    ['an old Docker', docker({ version: '19.03.15' })],
    ['an older Docker', docker({ version: '20.9.1' })],
    ['live-restore', docker({ liveRestore: true })],
    ['rootless Docker', docker({ rootless: true })],
    ['Docker as a snap', docker({ rootDir: '/var/snap/docker/common/var-lib-docker' })],
    ['user namespaces', docker({ usernsRemap: true })],
    ['no glusterd', { gluster: null }],
    ['another GlusterFS', gluster('9.6')],
    ['a cluster of its own', { cluster: { id: 'other', epoch: 1 } }],
    ['a Swarm that it manages', { swarm: { clusterId: 'other', state: 'active' } }],
    ['a Swarm that it works for', { swarm: { clusterId: null, state: 'active' } }],
    ['a pool of its own', gluster('10.3', ['192.0.2.1'])],
    ['files in the brick', { brick: 'foreign' }],
    ['an old brick', { brick: 'used' }],
    ['full disks', { disks: [disk(paths.state, 2 ** 30), disk(paths.brick, 2 ** 20)] }],
    ['a full disk for the brick', { disks: [disk(paths.state), disk(paths.brick, 0)] }],
    ['less memory than Krill may take', { memoryBytes: 2 ** 30 }],
    ['a slow clock', { clockMs: nowMs - 2001 }],
    ['a fast clock', { clockMs: nowMs + 90_000 }],
    ['programs on our ports', { takenPorts: [80, 3000] }],
    ['programs on ports that are not chosen', { takenPorts: [22, 2377, 7946, 9654, 9656] }],
  ])('has %s', (_what, change) => {
    expect(told(second(change))).toMatchSnapshot();
  });

  test('is this one: this is reported before the wait for others', () => {
    expect(preflightHere(second({ docker: null }), desired)).toEqual([]);
    const facts = new Map(untouched.facts).set(h1, factsOf(h1, { docker: null }));
    const [found] = preflightHere({ ...untouched, facts }, desired);
    expect(found?.message).toBe(`Docker does not answer on ${h1}`);
  });

  test('is this one, without Docker: the faults of others are reported, and they still belong to the cluster', () => {
    const facts = new Map(formed.facts)
      .set(h1, factsOf(h1, { docker: null, cluster }))
      .set(h3, factsOf(h3, { cluster, disks: [disk(paths.state, 2 ** 20)] }));
    const swarm = { ...untouched.swarm, problem: 'Docker does not answer' };
    const blind = { ...formed, facts, swarm, swarmNodes: [], services: [] };
    expect(told(blind)).toMatchSnapshot();
  });

  test.each([
    ['its volume mounted', formed],
    ['its volume not mounted', { ...formed, mounted: false, contents: null }],
  ])(
    'is this one, without glusterd, %s: the faults of others are reported, and they still belong to the cluster',
    (_what, seen) => {
      const facts = new Map(seen.facts)
        .set(h1, factsOf(h1, { ...seen.facts.get(h1), gluster: null }))
        .set(h2, factsOf(h2, { ...seen.facts.get(h2), takenPorts: [443] }));
      const blind = {
        ...seen,
        facts: except(facts, h3, null),
        peers: [],
        volume: null,
        online: null,
      };
      expect(findings(blind).map(({ message }) => message)).toEqual([
        'glusterd does not answer on 10.55.0.1',
        'another program listens on port 443 of 10.55.0.2',
      ]);
    },
  );

  test('is this one, without glusterd and in no cluster: a silent server is reported too', () => {
    const facts = except(untouched.facts, h3, null);
    const blind = { ...untouched, facts: except(facts, h1, factsOf(h1, { gluster: null })) };
    expect(findings(blind).map(({ message }) => message)).toEqual([
      'glusterd does not answer on 10.55.0.1',
      'the agent of 10.55.0.3 does not answer',
    ]);
  });

  test('may have Docker 20.10 or later, a clock 2 s apart, 2 GiB free', () => {
    const limit = {
      ...docker({ version: '29.0.0' }),
      clockMs: nowMs + 2000,
      disks: [disk(paths.state, 2 * 2 ** 30)],
    };
    expect(findings(second(limit))).toEqual([]);
    expect(findings(second(docker({ version: '20.10.0' })))).toEqual([]);
  });

  test.each([
    ['a new pool of GlusterFS 10 takes in 11', ['10.3', 100_000], '11.1', 0],
    ['also where this server was upgraded', ['11.1', 100_000], '10.3', 0],
    ['a pool of GlusterFS 11 takes in no 10', ['11.1', 110_000], '10.3', 2],
  ] as const)('has another GlusterFS: %s', (_what, [version, opVersion], other, found) => {
    const own = { version, opVersion, peers: [], connected: [], family: 'ipv4' } as const;
    const { facts, ...rest } = second(gluster(other));
    const mixed = { ...rest, facts: new Map(facts).set(h1, factsOf(h1, { gluster: own })) };
    expect(findings(mixed)).toHaveLength(found);
  });

  test.each([
    ['11.0', 'is refused if all members have 10', '10.3', [], 1],
    ['11.1', 'is refused if all members have 10', '10.3', [], 1],
    ['11.2', 'is refused if all members have 10', '10.3', [], 1],
    ['12.0', 'is refused if all members have 10', '10.3', [], 1],
    ['10.5', 'is accepted if all members have 10', '10.3', [], 0],
    ['11.1', 'is accepted if a member has 11', '11.1', [], 0],
    ['11.1', 'stays if it is an upgraded member', '10.3', [h1], 0],
  ])('has GlusterFS %s, and the volume exists: it %s', (version, _what, member, peers, found) => {
    const facts = new Map([
      [h1, factsOf(h1, gluster('10.3', [h2]))],
      [h2, factsOf(h2, gluster(member, [h1]))],
      [h3, factsOf(h3, gluster(version, peers))],
    ]);
    const refusals = findings({ ...formed, facts }).filter(({ message }) =>
      message.includes('cannot import the volume'),
    );
    expect(refusals).toHaveLength(found);
  });

  test.each([
    ['as each of them says', [h2, h3]],
    ['where one address is translated', [h2]],
  ])('is in the list twice, %s', (_what, addresses) => {
    const facts = [h2, h3].map((ip) => [ip, factsOf(ip, { addresses })] as const);
    const twice = { ...untouched, facts: new Map([...untouched.facts, ...facts]) };
    only(twice, `${h2} and ${h3} are addresses of the same server`, 'list each server once');
    expect(preflightHere(twice, desired)).toHaveLength(1);
  });

  test('has another release: its other facts are not checked, because they may have changed', () => {
    const facts = factsOf(h2, { release: '0.9.0', docker: null });
    const { disks: _, ...other } = facts;
    const old = { ...untouched, facts: except(untouched.facts, h2, other as NodeFacts) };
    only(old, `${h2} has release 0.9.0, and this server`, 'install the same release');
  });

  test('is reported together with all others, and with all its faults', () => {
    const facts = new Map([
      [h1, factsOf(h1, { takenPorts: [443] })],
      [h2, factsOf(h2, { docker: null, gluster: null })],
      [h3, factsOf(h3, { clockMs: nowMs - 5000 })],
    ]);
    expect(findings({ ...untouched, facts }).map(({ message }) => message)).toEqual([
      'another program listens on port 443 of 10.55.0.1',
      'Docker does not answer on 10.55.0.2',
      'glusterd does not answer on 10.55.0.2',
      'the clock of 10.55.0.3 differs from that of this server by 5 s',
    ]);
  });
});

describe('membership of a cluster', () => {
  const member = (change: Partial<NodeFacts>): Observed => ({
    ...formed,
    facts: except(formed.facts, h2, factsOf(h2, { cluster, ...change })),
  });

  test('a member of another cluster is not taken into a formed one', () => {
    only(member({ cluster: { id: 'other', epoch: 1 } }), 'belongs to cluster other', 'leave');
  });

  test('a cluster that does not list this server keeps its brick, and is backed up first', () => {
    const stranger = second({ cluster, brick: 'used', ...gluster('10.3') });
    only(stranger, 'belongs to cluster', '"krillmanager backup" there, and then');
  });

  test('a worker of this cluster is recognised although it cannot name its Swarm', () => {
    expect(findings(member({ swarm: { clusterId: null, state: 'active' } }))).toEqual([]);
  });

  test('a worker that has joined is recognised before it is recorded', () => {
    const contents = { ...formed.contents, members: new Map() } as Observed['contents'];
    const worker = member({ swarm: { clusterId: null, state: 'active' } });
    expect(findings({ ...worker, contents })).toEqual([]);
  });

  test('a peer is recognised by its address too', () => {
    const peers = [{ ...peer(h2), hosts: [h2] }, peer(h3)];
    expect(findings({ ...formed, peers })).toEqual([]);
  });

  test('a peer is not recognised by only the end of its address', () => {
    const peers = [{ ...peer(h2), hosts: ['km-110-55-0-2'] }];
    only({ ...second(gluster('10.3', ['x'])), peers }, 'another storage pool', 'leave');
  });

  test('this cluster is recognised while its volume is not mounted', () => {
    const blind = { ...member({ cluster }), mounted: false, contents: null };
    expect(findings(blind)).toEqual([]);
  });

  test('bricks are used in a cluster that has a volume', () => {
    expect(findings(member({ brick: 'used' }))).toEqual([]);
  });
});

describe('a worker', () => {
  test('gets only the error that the command must run on a manager', () => {
    const swarm = { ...formed.swarm, manager: false, leader: false, clusterId: null };
    const blind = { swarm, swarmNodes: [], services: [], status: new Map([[h1, statusOf(h1)]]) };
    only({ ...formed, ...blind }, '10.55.0.1, is a worker', 'on a manager');
  });
});

test('a new server that does not answer is not added', () => {
  const silent = { ...untouched, facts: except(untouched.facts, h2, null) };
  only(silent, 'the agent of 10.55.0.2 does not answer', 'krillmanager --slave=1 init');
});

test('a barred brick is refused while its server is up with it', () => {
  const faults = [{ code: 'brick-barred', what: '', todo: '', about: [h3] }];
  const status = new Map([...formed.status, [h1, { ...statusOf(h1), faults }]]);
  const refusals = (facts: NodeFacts | null) =>
    preflight({ ...formed, status, facts: except(formed.facts, h3, facts) }, desired)
      .map(({ message }) => message)
      .filter((message) => message.includes('is barred'));
  expect(refusals({ ...factsOf(h3), brick: 'used' })).toHaveLength(1);
  expect(refusals({ ...factsOf(h3), brick: 'absent' })).toEqual([]);
  expect(refusals(null)).toEqual([]);
  // The facts of a node without the volume may come too late.
  status.set(h3, { ...statusOf(h3), brick: { complete: true, aheadOf: [] } });
  expect(refusals(null)).toHaveLength(1);
});

test("an old brick is called a copy of Krill's keys, and other data is not", () => {
  only(second({ brick: 'used' }), 'is not empty', "the last copy of Krill's keys");
  only(second({ brick: 'foreign' }), 'is not empty', 'it has other data');
});

test('a missing program is not taken for a silent glusterd', () => {
  only(second({ gluster: null, lacksGluster: true }), '"gluster" is not installed', 'install');
});

test('equal host names get a warning, if logs or backups go to a remote', () => {
  const clones = second({ hostname: factsOf(h1).hostname });
  const { settings } = desired;
  const copying = {
    ...desired,
    settings: { ...settings, log: { ...settings.log, remote: 's3:' } },
  };
  expect(serverWarnings(clones, copying)).toEqual([
    expect.stringContaining(`${h1}, ${h2} have the same host name`),
  ]);
  expect(serverWarnings(clones, desired)).toEqual([]);
  expect(serverWarnings(untouched, copying)).toEqual([]);
});
