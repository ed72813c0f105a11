import type { Ip } from '../base/ip.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import type { KrillSettings, ServiceSettings } from '../config/settings.ts';
import { pauseSchema } from '../events/pause.ts';
import { type Fault, faultSchema } from '../faults/fault.ts';
import type { FaultCode } from '../faults/fault-codes.ts';
import { auditSummarySchema } from './audit.ts';
import { clusterSchema } from './cluster-record.ts';
import { heldUpdateSchema } from './held-update.ts';
import { installationSchema } from './release-change.ts';
import { versionSchema } from './repository-version.ts';

const { flag, ip, ips, list, number, numberOrNull, object, orUnknown } = field;
const { record, text, textOrNull, texts, word } = field;

export type StorageHealth = 'ok' | 'healing' | 'down' | 'rejected' | 'absent' | 'client';
export type SwarmStanding = 'manager' | 'worker' | 'down' | 'absent';

/** What a CA needs before relying parties can use its first ROA, in this order. */
export const caNeeds = ['repository', 'parent', 'resources', 'roas'] as const;

/** What a node reads from its own brick, on its own disk. */
export type BrickReport = NonNullable<NodeStatus['brick']>;
export const brickReportFields = () => ({
  /** It was filled to the end once. Since then, the other bricks record all that it misses. */
  complete: flag,
  /** The nodes whose bricks lack changes that this one has. Null if that cannot be read. */
  aheadOf: ips.nullable(),
  /** The bricks in `aheadOf` lack only a few files, and only for seconds. For display: no decision may read it. */
  isLeadBrief: orUnknown(flag),
});

/** What the firewalls reject, so that a degraded part looks like a dead one. */
export type ShutOut = RecordOf<typeof shutOutSchema>;
export const shutOutSchema = recordOf(() => ({
  /**
   * - `node`: it leaves the volume and the Swarm, and cannot run Krill.
   * - `brick`: only its brick leaves the volume.
   * - `link`: the two nodes reach each other's bricks, Swarm and Krill no more.
   */
  kind: word<'node' | 'brick' | 'link'>(),
  /** One node, or the two ends of a link. */
  nodes: ips,
}));

/** Why Krill does not start on a node. It is stored on the node, so it needs no volume. */
export type KrillRefusal = RecordOf<typeof krillRefusalSchema>;
export const krillRefusalSchema = recordOf(() => ({
  /** The code of the fault. It becomes the label of a metric. */
  code: orUnknown(text.regex(/^[a-z\d-]{1,60}$/)),
  /** Completes "Krill is not started: …". */
  because: text,
  todo: text,
  /** True if an initialisation died and cannot continue. `init` offers to start over. */
  startOver: flag.catch(false),
  /** True while it waits for the locks of another Krill, which may be stopping: no failure yet. */
  waits: orUnknown(flag),
  /** When the supervisor last found this, by its node's clock: milliseconds since the epoch. */
  atMs: number,
}));

/** What the agent reports about its node over HTTP. No secrets. Times in text are ISO 8601. */
export type NodeStatus = RecordOf<typeof statusSchema>;
export const statusSchema = recordOf(() => ({
  ip: ip.nullable(),
  hostname: text,
  release: text,
  /** Absent for a moment after the agent's start. */
  installation: record(installationSchema).optional(),
  cluster: record(clusterSchema).nullable(),
  nodes: ips,
  /** The maximum age of this list by the last read of the volume; absent if it is unreadable. */
  nodesReadAgoMs: orUnknown(number),
  /** Set after `krillmanager stop`. */
  stopped: flag.optional(),
  /** Set during `krillmanager pause`. */
  pause: record(pauseSchema).optional(),
  /** Since when it has had this cluster's repository without a gap. */
  servingSinceMs: number,
  /** The serials that its krillsync remembers to have served. */
  servedRanges: orUnknown(list({ session: text, from: number, to: number })),
  /** Set after `krillmanager drain`: load balancers send no clients, and Krill runs elsewhere. */
  drained: flag.optional(),
  /** All drained nodes, by the settings that this node has; absent if there is none. */
  drainedNodes: ips.optional(),
  domains: object({ krill: text, rrdp: text, rsync: text }).nullable(),
  /** Absent in no cluster. */
  uris: object({
    rrdpPath: text,
    notification: text.optional(),
    rrdpPort: number.optional(),
    rsyncModule: text,
  }).optional(),
  /** Set on a mirror: the servers that it copies. */
  origins: texts.optional(),
  /** The purpose of Krill; null before it is known. */
  mode: word<KrillSettings['mode']>().nullable(),
  storage: word<StorageHealth>(),
  /** Whether its GlusterFS speaks only TLS; absent with the operator's own certificates. */
  storageTls: orUnknown(flag),
  /** The bricks to which this node's volume client is connected, each as "HOST:PATH". */
  copies: orUnknown(texts),
  /** The memory of that client, once it is measured. Null: no client runs, or it has no limit. */
  volumeClient: orUnknown(object({ bytes: numberOrNull, limitBytes: numberOrNull })),
  /** Its own brick; null if it has none, and absent if its disk does not answer. */
  brick: object(brickReportFields()).nullish(),
  /** How many bricks the volume has; absent if that is not known. */
  copyCount: number.optional(),
  /** The node whose brick has no data; absent if there is none. */
  arbiter: ip.optional(),
  swarm: word<SwarmStanding>(),
  /** Whether it leads the Swarm at this moment; absent if Docker does not answer. */
  leadsSwarm: orUnknown(flag),
  /** Docker does not answer, so `parts` is empty. But Krill listens here, and answers. */
  runsUnlistedKrill: orUnknown(flag),
  /** How many managers the cluster should have. */
  managersWanted: number.optional(),
  /** The nodes on which the Swarm starts nothing, by `docker node update`. Only its leader knows. */
  swarmDrained: ips.optional(),
  /** What the cluster has shut out, because it is degraded; absent if nothing is. */
  shutOut: record(shutOutSchema).optional(),
  /** The Swarm has no service for Krill, although it should. Only its leader knows. */
  lacksKrillService: orUnknown(flag),
  /** What NGINX and rsyncd serve here; null before there is any content. */
  session: textOrNull,
  serial: numberOrNull,
  /** What rsync clients get; null if there is no tree. It may follow RRDP by half a minute. */
  rsync: record(versionSchema).nullable(),
  /** When the first valid manifest that is served expires; absent if it is unknown. */
  validUntil: orUnknown(text),
  serving: object({
    hash: textOrNull,
    /** Every service runs, and clients get content over both transports. */
    healthy: flag,
    /** Clients get content over both transports, and not all of it has expired. */
    ready: flag,
  }),
  /** The product's containers on this node. */
  parts: list({
    name: text,
    id: text,
    running: flag,
    healthy: flag,
    starting: orUnknown(flag),
    startedAt: orUnknown(text),
  }),
  /** Why Krill does not start although Swarm placed it here; absent if nothing prevents it. */
  krillRefusal: record(krillRefusalSchema).optional(),
  /** Another program listens on Krill's port here. */
  krillPortTaken: flag.optional(),
  /** The empty or missing files in the data of the Krill that runs or ran here, in words. */
  krillDamage: text.optional(),
  /** The progress of a Krill that starts here and does not answer yet, as a sentence. */
  krillStart: orUnknown(text),
  /** On the node that runs Krill: its CA, and the first need that is not met, or else null. */
  ca: orUnknown(object({ handle: text, lacks: word<(typeof caNeeds)[number]>().nullable() })),
  /** With `krill.mode: repository`, on the node that runs Krill: the number of its publishers. */
  publishers: orUnknown(number),
  /** An update that waits for `krillmanager accept`; absent if there is none. */
  held: record(heldUpdateSchema).optional(),
  /** The file that `tls.certificate` names, and when the certificate in use expires. */
  certificateSource: object({ file: text, present: flag, expiresAt: orUnknown(text) }).optional(),
  /** Set if the cluster's own TLS CA issues NGINX's certificate (`tls.mode: private`). */
  privateTls: orUnknown(flag),
  /** The certificate that NGINX presents here; absent if there is none. */
  certificate: orUnknown(
    object({
      names: texts,
      issuer: text,
      /** The first expiry in its chain. */
      notAfter: text,
      /** Whose expiry that is, unless it is the certificate's own. */
      expiringIssuer: orUnknown(text),
      /** The next renewal by the agents, or the next try after a failure; null if none is planned. */
      renewAt: textOrNull,
    }),
  ),
  /** The last audit, as this node has read it from the volume; null if there was none. */
  audit: orUnknown(record(auditSummarySchema).nullable()),
  /** When the newest backup in `backup.directory` here was made; null: there is none. */
  lastBackup: orUnknown(textOrNull),
  /** The path of that backup. */
  lastBackupFile: orUnknown(text),
  /** Time of the newest backup that this node copied off site; null: none is known. */
  lastCopiedBackup: textOrNull.optional().catch(null),
  /** The texts of `faults`, for `--json`. */
  problems: texts,
  faults: record(faultSchema).array(),
  /** Worth knowing, but not a problem of this node; absent if there is nothing. */
  notes: texts.optional(),
  /** What the agent does next or waits for, in words. */
  doing: text,
}));

export type CaProgress = NonNullable<NodeStatus['ca']>;
export type ServedCertificate = NonNullable<NodeStatus['certificate']>;
export type CertificateSource = NonNullable<NodeStatus['certificateSource']>;
export type ComponentStatus = NodeStatus['parts'][number];

export const hasFault = (status: NodeStatus | undefined, ...codes: readonly FaultCode[]): boolean =>
  status?.faults.some((found) => codes.some((code) => code === found.code)) ?? false;

export type Domains = ServiceSettings['domains'];

/** Whether a service runs on the node and is healthy; false if no agent answers. */
export const hasComponent = (status: NodeStatus | null | undefined, name: string): boolean =>
  status?.parts.some((part) => part.name === name && part.running && part.healthy) ?? false;

/** Its first run is too short to tell it from a crash loop. That is no fault, but not healthy either. */
export const isStarting = (status: NodeStatus | undefined, name: string): boolean =>
  status?.parts.some((part) => part.name === name && part.starting === true) ?? false;

/** The node serves, and has Docker, the volume and the Swarm. A stopped node serves nothing. */
export const isHealthy = ({ serving, stopped, copies, storage, swarm }: NodeStatus): boolean =>
  (stopped === true || (serving.healthy && serving.ready)) &&
  copies !== undefined &&
  ['ok', 'healing', 'client'].includes(storage) &&
  (swarm === 'manager' || swarm === 'worker');

export const refusalFault = ({ code, because, todo }: KrillRefusal): Fault => ({
  code: code ?? ('krill-refused' satisfies FaultCode),
  what: `Krill is not started: ${because}`,
  todo,
});

/** What the cluster has shut out, by any node's answer. */
export const shutOutIn = (answers: ReadonlyMap<Ip, NodeStatus>): ShutOut | undefined =>
  [...answers.values()].find(({ shutOut }) => shutOut)?.shutOut;

/** The answers of the nodes that can follow a change: one that is shut out cannot read the volume. */
export const exceptShutOut = (answers: ReadonlyMap<Ip, NodeStatus>): ReadonlyMap<Ip, NodeStatus> =>
  new Map([...answers].filter(([ip]) => !isShutOut(ip, answers)));

/** Whether this node has left both the volume and the Swarm by a shut-out. */
export function isShutOut(node: Ip, answers: ReadonlyMap<Ip, NodeStatus>): boolean {
  const shutOut = shutOutIn(answers);
  return shutOut?.kind === 'node' && shutOut.nodes.includes(node);
}

/** The status of each node whose agent answers. */
export type Answers = ReadonlyMap<Ip, NodeStatus>;
