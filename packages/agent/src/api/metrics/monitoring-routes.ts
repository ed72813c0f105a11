import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Metric } from '@krillmanager/core';
import {
  agentPort,
  bracketed,
  type Clock,
  type ClusterSettings,
  type Ip,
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

/** Several servers may collect the metrics. */
const answerForMs = 1000;

export interface Monitored {
  /** Null before the agent's first look at its node. */
  readonly status: () => Promise<NodeStatus | null>;
  /** Null before the node is in a cluster. */
  readonly settings: () => Pick<
    ClusterSettings,
    'nodes' | 'domains' | 'ports' | 'rsync' | 'backup' | 'krill' | 'publication'
  > | null;
  readonly others: () => NodeFindings['others'];
  readonly disks: () => NodeFindings['disks'];
  readonly copies: () => NodeFindings['copies'];
  readonly usage: (parts: NodeStatus['parts']) => Promise<NodeFindings['usage']>;
  readonly requests: RequestCounts;
  /** Of the agent's tasks, and of its watch over disks and links. */
  readonly tasks: () => readonly Metric[];
  readonly krill: () => Promise<Answer>;
  readonly clock: Pick<Clock, 'now'>;
}

/** What Prometheus reads. */
export function monitoringRoutes(
  monitored: Monitored,
  publish: string = paths.publish,
): Pick<Routes, '/metrics' | '/metrics/krill' | '/targets'> {
  const { settings, requests, clock } = monitored;
  const collect = async (): Promise<string | null> => {
    const [status] = await Promise.all([monitored.status(), requests.look()]);
    if (status === null) return null;
    const found = await lookAround(status, monitored, publish);
    return metricsText([...nodeMetrics(found), ...requests.metrics(), ...monitored.tasks()]);
  };
  const recent = sharedAnswer(collect, clock, answerForMs);
  return {
    '/metrics': async () => {
      const text = await recent();
      return text === null
        ? { status: 503, body: { error: 'the agent has just started: ask again in a moment' } }
        : { status: 200, body: text, type: metricsType };
    },
    '/metrics/krill': monitored.krill,
    '/targets': () => ({ status: 200, body: targetsOf(settings(), monitored.others()) }),
  };
}

async function lookAround(
  status: NodeStatus,
  { settings, others, disks, copies, usage }: Monitored,
  publish: string,
): Promise<NodeFindings> {
  const [health, notification, open, used] = await Promise.all([
    readReport(join(publish, 'state/health.json')),
    stat(join(publish, 'rrdp', notificationName(status))).catch(() => null),
    countConnections(settings()?.ports.rsync ?? 0).catch(() => undefined),
    usage(status.parts),
  ]);
  const most = settings()?.rsync.maxConnections;
  const hours = settings()?.backup.everyHours;
  const present = settings();
  return {
    status,
    manifestWarningSeconds: present === null ? undefined : manifestWarningMs(present) / 1000,
    health,
    others: others(),
    disks: disks(),
    copies: copies(),
    usage: used,
    publishedAt: notification === null ? undefined : notification.mtimeMs / 1000,
    backupEverySeconds: hours && hours * 3600,
    connections: most === undefined ? null : { open, most },
  };
}

/** In the form of Prometheus' `http_sd_configs`: all nodes, and Krill through a node that is up. */
function targetsOf(settings: ReturnType<Monitored['settings']>, others: NodeFindings['others']) {
  if (settings === null) return [];
  const { nodes, domains } = settings;
  const cluster = domains.rrdp;
  // This node itself is not among the others.
  const isUp = (ip: Ip): boolean => others[ip] === undefined || isSeen(others[ip]);
  const targets = (found: readonly Ip[]) => found.map((ip) => `${bracketed(ip)}:${agentPort}`);
  const krill = {
    targets: targets(nodes.filter(isUp).slice(0, 1)),
    labels: { cluster, job: 'krill', __metrics_path__: '/metrics/krill' },
  };
  return [
    { targets: targets(nodes), labels: { cluster } },
    ...(settings.publication ? [] : [krill]),
  ];
}
