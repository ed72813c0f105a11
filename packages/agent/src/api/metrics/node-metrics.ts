import { type Metric, type NodeStatus, single } from '@krillmanager/core';
import type { DiskRoom } from '@krillmanager/host';
import { secondsOf } from '@krillmanager/host/files/metrics-text';
import type { BrickCounts, SeenByHeartbeats } from '@krillmanager/tasks';
import type { ServiceUsage } from './service-usage.ts';

/** What the agent knows of its node. */
export interface NodeFindings {
  readonly status: NodeStatus;
  /** krillsync's last report, which stays if krillsync exits. */
  readonly health: Readonly<Record<string, unknown>>;
  /** The time of the served notification, in seconds since 1970. */
  readonly publishedAt: number | undefined;
  readonly disks: readonly DiskRoom[];
  readonly connections: { readonly open: number | undefined; readonly limit: number } | null;
  readonly others: SeenByHeartbeats['nodes'];
  /** Null except on the one agent that polls glusterd for the cluster. */
  readonly copies: BrickCounts | null;
  readonly usage: readonly ServiceUsage[];
  readonly manifestWarningSeconds?: number | undefined;
  readonly backupEverySeconds: number | undefined;
  /** Begins with the date (YYYY-MM-DD) of the Debian packages in the release's images. */
  readonly refreshed?: string | undefined;
}

/** Times are in seconds since 1970. */
export function nodeMetrics(findings: NodeFindings): readonly Metric[] {
  const { status } = findings;
  return [
    {
      name: 'release_info',
      help: 'The installed release.',
      samples: [[{ release: status.release }, 1]],
    },
    single(
      'images_timestamp_seconds',
      "The day up to which the images have Debian's security fixes.",
      secondsOf(findings.refreshed?.slice(0, 10)),
    ),
    single('problems', 'Problems of this node in krillmanager status.', status.problems.length),
    {
      name: 'faults',
      help: 'Problems of this node by their code. A code without a problem is left out.',
      samples: status.faults.map(({ code }) => [{ code }, 1]),
    },
    ...contentMetrics(findings),
    ...auditMetrics(findings),
    ...partMetrics(findings),
    ...clusterMetrics(findings),
  ];
}

/** krillsync's report is untrusted, so each value's type is checked. */
const numberIn = (value: unknown): number | undefined =>
  typeof value === 'number' ? value : undefined;

/** Absent before the first audit. */
const auditMetrics = ({ status: { audit } }: NodeFindings): readonly Metric[] => [
  single('audit_timestamp_seconds', 'When the last audit began.', secondsOf(audit?.at)),
  single(
    'audit_unchecked_timestamp_seconds',
    'Since when the audit cannot validate some CA. Absent if it can.',
    secondsOf(audit?.uncheckedSince ?? undefined),
  ),
  ...(
    [
      ['roas', 'ROAs', audit],
      ['aspas', 'ASPAs', audit?.aspas],
      ['router_keys', 'Router keys', audit?.routerKeys],
    ] as const
  ).map(
    ([name, what, totals]): Metric => ({
      name: `audit_${name}`,
      help: `${what} of all CAs at the last audit.`,
      samples: (['configured', 'valid', 'missing', 'extra', 'pending'] as const).map((state) => [
        { state },
        totals?.[state],
      ]),
    }),
  ),
  {
    name: 'audit_problems',
    help: 'ROAs, ASPAs and router keys of a CA that have this problem. 0 if the CA itself has none of them.',
    samples: (audit?.problems ?? []).map(({ ca, reason, payloads }) => [{ ca, reason }, payloads]),
  },
];

function contentMetrics({
  status,
  health,
  publishedAt,
  manifestWarningSeconds,
}: NodeFindings): readonly Metric[] {
  const { session, serial, serving, held, certificate, stopped, drained } = status;
  // krillsync leaves the field out if none has expired, and also before it has read the manifests.
  const expiredCount =
    Object(health['expiredManifests']).count ?? (health['expiresAt'] ? 0 : undefined);
  return [
    single('ready', '1 if clients get valid content over RRDP and rsync.', Number(serving.ready)),
    single('stopped', '1 after krillmanager stop.', Number(stopped === true)),
    single('drained', '1 after krillmanager drain.', Number(drained === true)),
    {
      name: 'session_info',
      help: 'The session that RRDP clients get.',
      samples: session === null ? [] : [[{ session }, 1]],
    },
    single('serial', 'The serial that RRDP clients get.', serial),
    single('objects', 'Objects that rsync clients get.', numberIn(health['objects'])),
    single('published_timestamp_seconds', 'Last-Modified of the notification.', publishedAt),
    single(
      'publication_delay_seconds',
      "From Krill's delta until this node served it, for the oldest change of the last update.",
      numberIn(health['delaySeconds']),
    ),
    single(
      'source_seen_timestamp_seconds',
      "When krillsync last read Krill's files. 0 if it has not read them since its start.",
      health['sourceSeenAt'] === null ? 0 : secondsOf(health['sourceSeenAt']),
    ),
    single(
      'valid_until_timestamp_seconds',
      'When the first of the valid manifests expires. Looked up every 10 minutes.',
      secondsOf(health['validUntil']),
    ),
    single(
      'content_end_timestamp_seconds',
      'When the last manifest expires. After that, relying parties lose all that is served.',
      secondsOf(health['expiresAt']),
    ),
    single(
      'manifest_warning_seconds',
      'Half of the time before its expiry at which Krill renews a manifest.',
      manifestWarningSeconds,
    ),
    single(
      'expired_manifests',
      'Manifests that are served and have expired.',
      numberIn(expiredCount),
    ),
    single('update_held', '1 while an update waits for krillmanager accept.', Number(!!held)),
    single(
      'update_held_end_timestamp_seconds',
      'When a held update is published by itself.',
      secondsOf(held?.endsAt),
    ),
    single(
      'certificate_end_timestamp_seconds',
      "When NGINX's certificate expires, or an issuer in its chain.",
      secondsOf(certificate?.notAfter),
    ),
    single(
      'certificate_renewal_timestamp_seconds',
      'When the agents renew the certificate.',
      secondsOf(certificate?.renewAt),
    ),
  ];
}

function partMetrics({
  status,
  disks,
  connections,
  usage,
  backupEverySeconds,
}: NodeFindings): readonly Metric[] {
  const { parts, lastBackup, lastCopiedBackup } = status;
  return [
    {
      name: 'service_up',
      help: '1 if the service runs on this node and is healthy.',
      samples: parts.map(({ name, healthy }) => [{ service: name }, Number(healthy)]),
    },
    {
      name: 'service_start_timestamp_seconds',
      help: 'When the container of the service was started.',
      samples: parts.map(({ name, startedAt }) => [{ service: name }, secondsOf(startedAt)]),
    },
    ...usageMetrics(usage),
    single('rsync_connections', 'Open connections to rsyncd.', connections?.open),
    single('rsync_connections_limit', 'rsync.maxConnections.', connections?.limit),
    {
      name: 'disk_free_bytes',
      help: 'Free space of a disk, by a directory on it.',
      samples: disks.map(({ path, freeBytes }) => [{ path }, freeBytes]),
    },
    {
      name: 'disk_size_bytes',
      help: 'Size of a disk, by a directory on it.',
      samples: disks.map(({ path, totalBytes }) => [{ path }, totalBytes]),
    },
    // Only some nodes keep backups. There, 0 means that there is none yet.
    single(
      'last_backup_timestamp_seconds',
      'When the newest backup on this node was made.',
      lastBackup === null ? 0 : secondsOf(lastBackup),
    ),
    single(
      'last_copied_backup_timestamp_seconds',
      'When the newest backup that this node copied to backup.remote was made.',
      lastCopiedBackup === null ? 0 : secondsOf(lastCopiedBackup),
    ),
    single('backup_interval_seconds', 'backup.everyHours.', backupEverySeconds),
  ];
}

const usageMetrics = (usage: readonly ServiceUsage[]): readonly Metric[] =>
  (
    [
      ['memory_bytes', 'Memory of the service, without what the kernel can free.'],
      ['memory_limit_bytes', 'The service is killed if it needs more memory.'],
      ['open_files', 'Open files of the process that has most of them.'],
      ['open_files_limit', 'Files that a process of the service can open.'],
    ] as const
  ).map(([name, help]) => ({
    name: `service_${name}`,
    help,
    samples: usage.map((each) => [{ service: each.service }, each[name]]),
  }));

const storageStates = ['ok', 'healing', 'down', 'rejected', 'absent', 'client'] as const;
/** A shorter silence may be a busy server. */
const lostAfterMs = 30_000;

/** Whether the agent of another node answers this one. */
export const isSeen = (node: SeenByHeartbeats['nodes'][string]): boolean =>
  node !== null && node.seenMs < lostAfterMs;

function clusterMetrics({ status, others, copies }: NodeFindings): readonly Metric[] {
  const nodes = Object.entries(others);
  return [
    {
      name: 'storage_state',
      help: "1 for the state of this node's brick.",
      samples: storageStates.map((state) => [{ state }, Number(status.storage === state)]),
    },
    single('volume_copies', 'Bricks. One node knows them.', copies?.count),
    single('volume_copies_online', 'Bricks that are up.', copies?.online),
    single(
      'volume_heal_pending',
      'Files that a brick still lacks.',
      copies?.healPending ?? undefined,
    ),
    single(
      'volume_client_memory_bytes',
      "Memory of GlusterFS's client. It grows while a brick is down.",
      status.volumeClient?.bytes ?? undefined,
    ),
    single(
      'volume_client_memory_limit_bytes',
      'The client is killed if it needs more. The agent remounts the volume before that.',
      status.volumeClient?.limitBytes ?? undefined,
    ),
    {
      name: 'node_seen',
      help: '1 if the agent of the other node answers this one.',
      samples: nodes.map(([node, peer]) => [{ node }, Number(isSeen(peer))]),
    },
    {
      name: 'drained_away',
      help: '1 for a drained node whose agent does not answer this one: it may be off.',
      samples: nodes.flatMap(([node, peer]) =>
        status.drainedNodes?.some((ip) => ip === node) && !isSeen(peer) ? [[{ node }, 1]] : [],
      ),
    },
    {
      name: 'clock_ahead_seconds',
      help: "How far the other node's clock is ahead of this one.",
      samples: nodes.map(([node, peer]) => [{ node }, peer && peer.skewMs / 1000]),
    },
  ];
}
