import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, test } from '@jest/globals';
import {
  type AssessedPublisher,
  auditFindings,
  describeFault,
  fault,
  type NodeStatus,
  noAudit,
} from '@krillmanager/core';
import { auditedCa, lackingCa } from '@krillmanager/core/testing/ca-audit';
import { metricsText } from '@krillmanager/host/files/metrics-text';
import { requestCounts } from '@krillmanager/logs/request-counts';
import { invalidRoutesMetric } from '@krillmanager/roas/tasks/routes';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { openAutomation } from '../../events/automation.ts';
import { publisherMetrics } from '../../status/publisher-metrics.ts';
import { nodeMetrics } from './node-metrics.ts';

const status = {
  release: 'r',
  parts: [],
  problems: [],
  faults: [],
  session: null,
  serial: null,
  storage: 'ok',
  serving: { ready: true },
} as unknown as NodeStatus;

const found = {
  status,
  health: {},
  publishedAt: undefined,
  disks: [],
  connections: null,
  others: {},
  copies: null,
  usage: [],
  backupEverySeconds: undefined,
};

test('the faults of a node are counted by their code', async () => {
  const faults = [
    fault('disk-full', '/a', 'act'),
    fault('disk-full', '/b', 'act'),
    fault('copy-down', 'down', 'act'),
  ];
  const faulty = { ...status, faults, problems: faults.map(describeFault) };
  const lines = (await metricsText(nodeMetrics({ ...found, status: faulty }))).split('\n');
  expect(lines.filter((line) => /^krillmanager_(faults|problems)/.test(line))).toEqual([
    'krillmanager_problems 3',
    'krillmanager_faults{code="disk-full"} 2',
    'krillmanager_faults{code="copy-down"} 1',
  ]);
});

test('the audit names CA and reason, and since when it cannot check', async () => {
  const cas = [lackingCa('a', 'leftover', 'x'), auditedCa('b', { unchecked: 'no answer' })];
  const { summary: audit } = auditFindings(cas, '', noAudit, 7000);
  const text = await metricsText(nodeMetrics({ ...found, status: { ...status, audit } }));
  expect(text).toContain('krillmanager_audit_problems{ca="a",reason="leftover"} 1\n');
  expect(text).toContain('krillmanager_audit_unchecked_timestamp_seconds 7\n');
});

test('publishers are counted by state, and only the own ones are named', async () => {
  const manifests = { validUntilMs: 7000 };
  const publishers = [
    { name: 'ours', state: 'current', isOwn: true, manifests },
    { name: 'theirs', state: 'expired', isOwn: false, manifests },
  ] as AssessedPublisher[];
  expect((await metricsText(publisherMetrics(publishers))).match(/^krill.* [1-9]$/gm)).toEqual([
    'krillmanager_publishers{state="expired"} 1',
    'krillmanager_publishers{state="current"} 1',
    'krillmanager_third_party_publishers 1',
    'krillmanager_own_manifest_expiry_timestamp_seconds{publisher="ours"} 7',
  ]);
  expect(publisherMetrics(null)).toEqual([]);
});

test.each(['alerts.yml', 'dashboard.json'])(
  '%s uses only metrics that nodes have',
  async (file) => {
    const clock = { now: () => 0, sleep: async () => undefined };
    const actions = await openAutomation({
      local: new FakeHostFiles(),
      clock,
      isDiskStalled: () => false,
      log() {},
    });
    const all = [
      ...actions.metrics(),
      ...nodeMetrics(found),
      ...publisherMetrics([]),
      invalidRoutesMetric(0),
      ...requestCounts(clock, tmpdir()).metrics(),
    ];
    const names = new Set(all.map(({ name }) => name));
    const text = readFileSync(
      `${import.meta.dirname}/../../../../../docs/monitoring/${file}`,
      'utf8',
    );
    const used = [...text.matchAll(/krillmanager_(?!probe_)(\w+)/g)].map(([, name = '']) => name);
    expect(used.length).toBeGreaterThan(20);
    expect(used.filter((name) => !names.has(name))).toEqual([]);
  },
);
