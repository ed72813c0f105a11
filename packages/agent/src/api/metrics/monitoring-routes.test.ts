import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { NodeStatus } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { type MetricSources, monitoringRoutes } from './monitoring-routes.ts';

const status = {
  release: '1.0.0-0123456789ab',
  storage: 'healing',
  session: '8a9c2a2e-6a3c-4a11-9a53-2b9b6a4b8f11',
  serial: 12,
  serving: { ready: true },
  parts: [
    { name: 'krill', running: true, healthy: false, startedAt: '2026-12-23T03:04:05.000Z' },
    { name: 'nginx', running: true, healthy: true },
  ],
  held: { serial: 13 },
  certificate: { notAfter: '2027-01-01T00:00:00Z', renewAt: null },
  lastBackup: null,
  problems: ['a "quoted" problem'],
  faults: [{ code: 'other' }],
  drainedNodes: ['10.0.0.3', 'fd55::2'],
} as unknown as NodeStatus;

const settings = {
  nodes: ['10.0.0.1', 'fd55::2'],
  domains: { krill: 'krill.example', rrdp: 'rrdp.example', rsync: 'rsync.example' },
  krill: { mode: 'own' },
  ports: { rsync: 1 },
  rsync: { maxConnections: 200 },
  backup: { everyHours: 24 },
} as unknown as ReturnType<MetricSources['settings']>;

function scene(found: Partial<MetricSources> = {}) {
  const publish = temporaryDirectory();
  mkdirSync(join(publish, 'state'));
  const health = { validUntil: '2026-12-24T00:00:00Z', expiredManifests: { count: 2 }, objects: 8 };
  writeFileSync(join(publish, 'state/health.json'), JSON.stringify(health));
  const disk = { path: '/var', freeBytes: 5, totalBytes: 50, freeInodes: 1, totalInodes: 1 };
  const seen = { seenMs: 100, skewMs: -1500, volume: true, majority: true, manager: true };
  const routes = monitoringRoutes(
    {
      status: async () => status,
      settings: () => settings,
      clock: { now: () => 0 },
      others: () => ({ 'fd55::2': seen, '10.0.0.3': null }),
      disks: () => [disk],
      copies: () => ({ count: 3, online: 2, healPending: 7 }),
      usage: async () => [
        {
          service: 'nginx',
          memory_bytes: 10,
          memory_limit_bytes: 20,
          open_files: undefined,
          open_files_limit: 99,
        },
      ],
      krill: async () => ({ status: 503, body: {} }),
      requests: { poll: async () => undefined, metrics: () => [] },
      tasks: () => [],
      ...found,
    },
    publish,
  );
  return (path: '/metrics' | '/targets') => routes[path]?.(new URLSearchParams());
}

test('a node shows what it serves, its parts and the other nodes', async () => {
  const answer = await scene()('/metrics');
  expect(answer).toMatchObject({ status: 200, type: expect.stringContaining('text/plain') });
  const lines = String(answer?.body).split('\n');
  expect(lines).toEqual(
    expect.arrayContaining([
      'krillmanager_release_info{release="1.0.0-0123456789ab"} 1',
      'krillmanager_problems 1',
      'krillmanager_ready 1',
      'krillmanager_serial 12',
      'krillmanager_valid_until_timestamp_seconds 1798070400',
      'krillmanager_expired_manifests 2',
      'krillmanager_update_held 1',
      'krillmanager_service_up{service="krill"} 0',
      'krillmanager_service_start_timestamp_seconds{service="krill"} 1797995045',
      'krillmanager_rsync_connections_limit 200',
      'krillmanager_disk_free_bytes{path="/var"} 5',
      'krillmanager_last_backup_timestamp_seconds 0',
      'krillmanager_backup_interval_seconds 86400',
      'krillmanager_storage_state{state="healing"} 1',
      'krillmanager_storage_state{state="ok"} 0',
      'krillmanager_volume_copies_online 2',
      'krillmanager_service_memory_limit_bytes{service="nginx"} 20',
      'krillmanager_objects 8',
      'krillmanager_node_seen{node="fd55::2"} 1',
      'krillmanager_node_seen{node="10.0.0.3"} 0',
      'krillmanager_drained_away{node="10.0.0.3"} 1',
      'krillmanager_clock_ahead_seconds{node="fd55::2"} -1.5',
    ]),
  );
  // What the node does not know is left out.
  expect(lines.join()).not.toMatch(
    /renewal|drained_away.node="fd|content_end|start_timestamp_seconds.service="nginx"/,
  );
});

test('an agent that has not looked at its node yet asks for patience', async () => {
  expect(await scene({ status: async () => null })('/metrics')).toMatchObject({ status: 503 });
});

test('Prometheus finds all nodes through any of them', async () => {
  const others = () => ({ '10.0.0.1': null });
  expect(await scene({ others })('/targets')).toEqual({
    status: 200,
    body: [
      { targets: ['10.0.0.1:9655', '[fd55::2]:9655'], labels: { cluster: 'rrdp.example' } },
      {
        targets: ['[fd55::2]:9655'],
        labels: { cluster: 'rrdp.example', job: 'krill', __metrics_path__: '/metrics/krill' },
      },
    ],
  });
  expect(await scene({ settings: () => null })('/targets')).toEqual({ status: 200, body: [] });
});
