import { describe, expect, test } from '@jest/globals';
import type { Observed } from '../model/cluster.ts';
import type { NodeStatus } from '../model/node-status.ts';
import type { Installation, ReleaseChange } from '../model/release-change.ts';
import * as three from '../testing/three-nodes.ts';
import { releaseOnly } from './plan-release.ts';

const { desired, except, formed, h1, h2, h3, nodes, statusOf } = three;
const old = three.release.release;
const wanted = { id: 'o1', to: '2.0.0-x', sha256: 'abc' };
const byArchive: Installation = { by: 'archive', previous: '0.9.0-x' };
const trying: ReleaseChange = { ...wanted, id: 'o0', from: old, state: 'trying' };
const krill = { name: 'krill', id: 'k', running: true, healthy: true };

const able = (ip: typeof h1, change: Partial<NodeStatus> = {}): NodeStatus =>
  statusOf(ip, { installation: byArchive, ...change });
const all: Observed = { ...formed, status: new Map(nodes.map((ip) => [ip, able(ip)])) };
const second = (change: Partial<NodeStatus> | null): Observed => ({
  ...all,
  status: except(all.status, h2, change && able(h2, change)),
});

const steps = (observed: Observed, order = wanted) =>
  releaseOnly(order)
    .plan(observed, desired)
    .steps.map((step) => (step.kind === 'release.change' ? [step.node, step.order.from] : step));

const findings = (observed: Observed, order: { id: string; to: string; sha256: string | null }) =>
  releaseOnly(order)
    .check(observed, desired)
    .map(({ message }) => message);

describe('the plan of an upgrade', () => {
  test('changes one server after the other, and that with Krill last', () => {
    const observed = { ...all, status: except(all.status, h1, able(h1, { parts: [krill] })) };
    expect(steps(observed)).toEqual([
      [h2, old],
      [h3, old],
      [h1, old],
    ]);
  });

  test('leaves out servers that have the release', () => {
    expect(steps(second({ release: wanted.to }))).toEqual([
      [h1, old],
      [h3, old],
    ]);
  });

  test('resumes with a server that is still testing the release', () => {
    const installation = { ...byArchive, change: trying };
    const observed = second({ release: wanted.to, installation });
    expect(steps(observed)).toContainEqual([h2, old]);
    expect(findings(observed, wanted)).toEqual([]);
  });
});

const { installation: _, ...early } = able(h2);

describe('before the first change, an upgrade refuses', () => {
  test.each<readonly [string, Observed, string]>([
    ['a server that is down', second(null), `the agent of ${h2} does not answer`],
    [
      'a release that cannot do it',
      { ...all, status: except(all.status, h2, early) },
      `release ${old} on ${h2} cannot install another one`,
    ],
    [
      'a Debian package',
      second({ installation: { by: 'package', previous: null } }),
      `${h2} has the Debian package, and apt owns its files`,
    ],
    [
      'an unhealthy server',
      second({ storage: 'down', problems: ['its brick is down'] }),
      `${h2} is unhealthy: its brick is down`,
    ],
    ['a drained server', second({ drained: true }), `${h2} is drained`],
    [
      'a full disk',
      {
        ...all,
        facts: except(
          all.facts,
          h2,
          three.factsOf(h2, { disks: [{ path: '/var', freeBytes: 2 ** 29, totalBytes: 2 ** 40 }] }),
        ),
      },
      `${h2} has only 512 MiB free for /var`,
    ],
  ])('%s', (_what, observed, message) => {
    expect(findings(observed, wanted)).toEqual([message]);
  });

  test('an earlier release that a server has not kept', () => {
    const back = { id: 'o2', to: '0.9.0-x', sha256: null };
    expect(findings(all, back)).toEqual([]);
    // The services may be the reason to go back.
    expect(findings(second({ storage: 'down' }), back)).toEqual([]);
    expect(findings(second({ installation: { by: 'archive', previous: null } }), back)).toEqual([
      `${h2} does not have release 0.9.0-x any more`,
    ]);
  });
});
