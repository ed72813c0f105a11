import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  agentPort,
  bracketed,
  type Clock,
  type ClusterSettings,
  type Ip,
  type Metric,
  manifestWarningMs,
  type NodeStatus,
  notificationName,
  paths,
} from '@krillmanager/core';
import { countConnections, readReport } from '@krillmanager/host';
import { metricsText, metricsType } from '@krillmanager/host/files/metrics-text';
import type { RequestCounts } from '@krillmanager/logs/request-counts';
import { sharedAnswer } from '@krillmanager/peers/limit-answers';
import type { Answer, Routes } from '../serve.ts';
import { isSeen, type NodeFindings, nodeMetrics } from './node-metrics.ts';

/** Several servers may scrape the metrics. */
const cacheMs = 1000;

export interface MetricSources {
  /** Null before the agent's first observation of its node. */
  readonly status: () => Promise<NodeStatus | null>;
  /** Null before the node is in a cluster. */
  readonly settings: () => Pick<
    ClusterSettings,
    'nodes' | 'domains' | 'ports' | 'rsync' | 'backup' | 'krill' | 'publication'
  > | null;
  readonly refreshed?: NodeFindings['refreshed'];
  readonly others: () => NodeFindings['others'];
  readonly disks: () => NodeFindings['disks'];
  readonly copies: () => NodeFindings['copies'];
  readonly usage: (parts: NodeStatus['parts']) => Promise<NodeFindings['usage']>;
  readonly requests: RequestCounts;
  /** The metrics of the agent's tasks, and of its disk and link checks. */
  readonly tasks: () => readonly Metric[];
  readonly krill: () => Promise<Answer>;
  readonly clock: Pick<Clock, 'now'>;
}

/** The routes for Prometheus. */
export function monitoringRoutes(
  sources: MetricSources,
  publishDirectory: string = paths.publish,
): Pick<Routes, '/metrics' | '/metrics/krill' | '/targets'> {
  const { settings, requests, clock } = sources;
  const collect = async (): Promise<string | null> => {
    const [status] = await Promise.all([sources.status(), requests.poll()]);
    if (status === null) return null;
    const findings = await collectFindings(status, sources, publishDirectory);
    return metricsText([...nodeMetrics(findings), ...requests.metrics(), ...sources.tasks()]);
  };
  const cachedMetrics = sharedAnswer(collect, clock, cacheMs);
  return {
    '/metrics': async () => {
      const text = await cachedMetrics();
      return text === null
        ? { status: 503, body: { error: 'the agent has just started: ask again in a moment' } }
        : { status: 200, body: text, type: metricsType };
    },
    '/metrics/krill': sources.krill,
    '/targets': () => ({ status: 200, body: targetsOf(settings(), sources.others()) }),
  };
}

async function collectFindings(
  status: NodeStatus,
  { settings, others, disks, copies, usage, refreshed }: MetricSources,
  publishDirectory: string,
): Promise<NodeFindings> {
  const currentSettings = settings();
  const [health, notification, openConnections, serviceUsage] = await Promise.all([
    readReport(join(publishDirectory, 'state/health.json')),
    stat(join(publishDirectory, 'rrdp', notificationName(status))).catch(() => null),
    countConnections(currentSettings?.ports.rsync ?? 0).catch(() => undefined),
    usage(status.parts),
  ]);
  const limit = currentSettings?.rsync.maxConnections;
  const backupHours = currentSettings?.backup.everyHours;
  return {
    status,
    manifestWarningSeconds:
      currentSettings === null ? undefined : manifestWarningMs(currentSettings) / 1000,
    health,
    refreshed,
    others: others(),
    disks: disks(),
    copies: copies(),
    usage: serviceUsage,
    publishedAt: notification === null ? undefined : notification.mtimeMs / 1000,
    backupEverySeconds: backupHours && backupHours * 3600,
    connections: limit === undefined ? null : { open: openConnections, limit },
  };
}

/** In the form of Prometheus' `http_sd_configs`: all nodes, and Krill through a node that is up. */
function targetsOf(
  settings: ReturnType<MetricSources['settings']>,
  others: NodeFindings['others'],
) {
  if (settings === null) return [];
  const { nodes, domains } = settings;
  const cluster = domains.rrdp;
  // This node itself is not among the others.
  const isUp = (ip: Ip): boolean => others[ip] === undefined || isSeen(others[ip]);
  const targets = (addresses: readonly Ip[]) =>
    addresses.map((ip) => `${bracketed(ip)}:${agentPort}`);
  const krill = {
    targets: targets(nodes.filter(isUp).slice(0, 1)),
    labels: { cluster, job: 'krill', __metrics_path__: '/metrics/krill' },
  };
  return [
    { targets: targets(nodes), labels: { cluster } },
    ...(settings.publication ? [] : [krill]),
  ];
}
