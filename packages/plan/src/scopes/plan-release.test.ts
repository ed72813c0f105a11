import { describe, expect, test } from '@jest/globals';
import type { Installation, NodeStatus, ReleaseChange } from '@krillmanager/core';
import type { Observed } from '../state/observed.ts';
import * as three from '../testing/observations.ts';
import { releaseOnly } from './plan-release.ts';

const { desired, except, formed, h1, h2, h3, nodes, statusOf } = three;
const oldRelease = three.release.release;
const upgradeOrder = { id: 'o1', to: '2.0.0-x', sha256: 'abc' };
const byArchive: Installation = { by: 'archive', previous: '0.9.0-x' };
const changeOnTrial: ReleaseChange = {
  ...upgradeOrder,
  id: 'o0',
  from: oldRelease,
  state: 'trying',
};
const krill = { name: 'krill', id: 'k', running: true, healthy: true };

const nodeStatus = (ip: typeof h1, change: Partial<NodeStatus> = {}): NodeStatus =>
  statusOf(ip, { installation: byArchive, ...change });
const cluster: Observed = {
  ...formed,
  status: new Map(nodes.map((ip) => [ip, nodeStatus(ip)])),
};
const withH2 = (change: Partial<NodeStatus> | null): Observed => ({
  ...cluster,
  status: except(cluster.status, h2, change && nodeStatus(h2, change)),
});

const steps = (observed: Observed, order = upgradeOrder) =>
  releaseOnly({ ...order, without: [] })
    .plan(observed, desired)
    .steps.map((step) => (step.kind === 'release.change' ? [step.node, step.order.from] : step));

const findings = (observed: Observed, order: { id: string; to: string; sha256: string | null }) =>
  releaseOnly({ ...order, without: [] })
    .check(observed, desired)
    .map(({ message }) => message);

describe('the plan of an upgrade', () => {
  test('changes one server after the other, and that with Krill last', () => {
    const observed = {
      ...cluster,
      status: except(cluster.status, h1, nodeStatus(h1, { parts: [krill] })),
    };
    expect(steps(observed)).toEqual([
      [h2, oldRelease],
      [h3, oldRelease],
      [h1, oldRelease],
    ]);
  });

  test('leaves out servers that have the release', () => {
    expect(steps(withH2({ release: upgradeOrder.to }))).toEqual([
      [h1, oldRelease],
      [h3, oldRelease],
    ]);
  });

  test('resumes with a server that is still testing the release', () => {
    const installation = { ...byArchive, change: changeOnTrial };
    const observed = withH2({ release: upgradeOrder.to, installation });
    expect(steps(observed)).toContainEqual([h2, oldRelease]);
    expect(findings(observed, upgradeOrder)).toEqual([]);
  });
});

const { installation: _, ...statusWithoutInstaller } = nodeStatus(h2);

describe('before the first change, an upgrade refuses', () => {
  test.each<readonly [string, Observed, string]>([
    ['a server that is down', withH2(null), `the agent of ${h2} does not answer`],
    [
      'an agent that has just started',
      {
        ...cluster,
        status: except(cluster.status, h2, statusWithoutInstaller),
      },
      `the agent of ${h2} has not reported its installation yet`,
    ],
    [
      'a Debian package',
      withH2({ installation: { by: 'package', previous: null } }),
      `${h2} has the Debian package, and apt owns its files`,
    ],
    [
      'an unhealthy server',
      withH2({ storage: 'down', problems: ['its brick is down'] }),
      `${h2} is unhealthy: its brick is down`,
    ],
    ['a drained server', withH2({ drained: true }), `${h2} is drained`],
    [
      'a full disk',
      {
        ...cluster,
        facts: except(
          cluster.facts,
          h2,
          three.factsOf(h2, { disks: [{ path: '/var', freeBytes: 2 ** 29, totalBytes: 2 ** 40 }] }),
        ),
      },
      `${h2} has only 512 MiB free for /var`,
    ],
  ])('%s', (_what, observed, message) => {
    expect(findings(observed, upgradeOrder)).toEqual([message]);
  });

  test('an earlier release that a server has not kept', () => {
    const rollbackOrder = { id: 'o2', to: '0.9.0-x', sha256: null };
    expect(findings(cluster, rollbackOrder)).toEqual([]);
    // The services may be the reason to go back.
    expect(findings(withH2({ storage: 'down' }), rollbackOrder)).toEqual([]);
    expect(
      findings(withH2({ installation: { by: 'archive', previous: null } }), rollbackOrder),
    ).toEqual([`${h2} does not have release 0.9.0-x any more`]);
  });
});

describe('beside a shut-out, an upgrade', () => {
  const brick = { kind: 'brick', nodes: [h2] } as const;
  const upgraded = { release: upgradeOrder.to };

  test.each<readonly [string, Partial<NodeStatus>]>([
    [`the brick on ${h2}`, { shutOut: brick }],
    [`the link between ${h2} and ${h3}`, { shutOut: { kind: 'link', nodes: [h2, h3] } }],
    [h2, { ...upgraded, shutOut: { kind: 'node', nodes: [h2] } }],
  ])('refuses at once if the others would wait for %s', (subject, change) => {
    expect(findings(withH2(change), upgradeOrder)).toEqual([
      `the cluster relies on ${h1}, because ${subject} is shut out`,
    ]);
  });

  test('still lets the node catch up whose brick is shut out', () => {
    const status = new Map(
      nodes.map((ip) => [ip, nodeStatus(ip, ip === h2 ? { shutOut: brick } : upgraded)]),
    );
    expect(findings({ ...cluster, status }, upgradeOrder)).toEqual([]);
  });

  test('still rolls back', () => {
    const rollbackOrder = { id: 'o2', to: '0.9.0-x', sha256: null };
    expect(findings(withH2({ shutOut: brick }), rollbackOrder)).toEqual([]);
  });

  test('still goes on without a node, because it then waits for no spare one', () => {
    const observed = withH2({ ...upgraded, shutOut: { kind: 'node', nodes: [h2] } });
    expect(releaseOnly({ ...upgradeOrder, without: [h2] }).check(observed, desired)).toEqual([]);
  });
});
