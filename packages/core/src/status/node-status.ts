import type { Ip } from '../base/ip.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import type { KrillSettings, ServiceSettings } from '../config/settings.ts';
import { pauseSchema } from '../events/pause.ts';
import { describeFault, type Fault, otherFault } from '../faults/fault.ts';
import type { FaultCode } from '../faults/fault-codes.ts';
import type { AuditSummary } from './audit.ts';
import { clusterSchema } from './cluster-record.ts';
import type { BrickReport } from './copy-state.ts';
import type { HeldUpdate } from './held-update.ts';
import type { Installation } from './release-change.ts';

const {
  extra,
  flag,
  ip,
  ips,
  number,
  numberOrNull,
  object,
  partOf,
  record,
  text,
  textOrNull,
  texts,
  word,
} = field;

export type StorageHealth = 'ok' | 'healing' | 'down' | 'rejected' | 'absent' | 'client';
export type SwarmStanding = 'manager' | 'worker' | 'down' | 'absent';

/** A version of the repository. */
export interface RepositoryVersion {
  readonly session: string;
  readonly serial: number;
}

/** What the agent reports about its node over HTTP. No secrets. */
export type NodeStatus = RecordOf<typeof statusSchema>;
export const statusSchema = recordOf(() => ({
  ip: ip.nullable(),
  /** Absent if the agent is of an earlier release. */
  hostname: text.optional(),
  release: text,
  /** Absent if the agent's release cannot install another one. */
  installation: extra<Installation>(),
  cluster: record(clusterSchema).nullable(),
  nodes: ips,
  /** The maximum age of this list by the last read of the volume; absent if it is unreadable. */
  nodesReadAgoMs: extra<number>(),
  /** Set after `krillmanager stop`. */
  stopped: extra<true>(),
  /** Set during `krillmanager pause`. */
  pause: record(pauseSchema).optional(),
  /** Since when it has had this cluster's repository without a gap; absent if the agent is of an earlier release. */
  servingSinceMs: extra<number>(),
  /** The serials that its krillsync remembers to have served; absent with an earlier release. */
  servedRanges: extra<readonly Readonly<{ session: string; from: number; to: number }>[]>(),
  /** Set after `krillmanager drain`: load balancers send no clients, and Krill runs elsewhere. */
  drained: extra<true>(),
  /** All drained nodes, by the settings that this node has; absent if there is none. */
  drainedNodes: ips.optional(),
  domains: object({ krill: text, rrdp: text, rsync: text }).nullable(),
  /** Absent in no cluster, and if the agent's release has only the usual ones. */
  uris: extra<ServiceSettings['uris']>(),
  /** Set on a mirror: the servers that it copies. */
  origins: extra<readonly string[]>(),
  /** The purpose of Krill; null before it is known. */
  mode: word<KrillSettings['mode']>().nullable(),
  storage: word<StorageHealth>(),
  /** Whether its GlusterFS speaks only TLS; absent if the agent's release does not tell. */
  storageTls: extra<boolean>(),
  /** The copies to which this node's volume client is connected, each as "HOST:PATH". */
  copies: texts.optional(),
  /** The memory of that client. Null: no client runs, or it has no limit. Absent up to 1.4.0. */
  volumeClient: extra<Readonly<{ bytes: number | null; limitBytes: number | null }>>(),
  /** Its own copy; null if it has none. Absent if the agent is of an earlier release. */
  brick: partOf<BrickReport>({ complete: flag, aheadOf: texts.nullable() }).nullish(),
  /** How many copies the volume has; absent if that is not known. */
  copyCount: extra<number>(),
  /** The node whose brick has no data; absent if there is none, or with an earlier release. */
  arbiter: extra<Ip>(),
  swarm: word<SwarmStanding>(),
  /** Whether it leads the Swarm at this moment; absent if Docker does not answer. */
  leadsSwarm: extra<boolean>(),
  /** Docker does not answer, so `parts` is empty. But Krill listens here, and answers. */
  runsUnlistedKrill: extra<true>(),
  /** How many managers the cluster should have. */
  managersWanted: extra<number>(),
  /** The nodes on which the Swarm starts nothing, by `docker node update`. Only its leader knows. */
  swarmDrained: extra<readonly Ip[]>(),
  /** What the cluster has shut out, because it is degraded; absent if nothing is. */
  shutOut: extra<ShutOut>(),
  /** The Swarm has no service for Krill, although it should. Only its leader knows. */
  lacksKrillService: extra<true>(),
  /** What NGINX and rsyncd serve here; null before there is any content. */
  session: textOrNull,
  serial: numberOrNull,
  /** What rsync clients get; null if there is no tree. It may follow RRDP by half a minute. */
  rsync: extra<RepositoryVersion | null>(),
  /** When the first valid manifest that is served expires, ISO 8601; absent if it is unknown. */
  validUntil: extra<string>(),
  serving: object({
    hash: textOrNull,
    /** Every service runs, and clients get content over both transports. */
    healthy: flag,
    /** Clients get content over both transports, and not all of it has expired. */
    ready: flag,
  }),
  /** The product's containers on this node. */
  parts: partOf<ComponentStatus>({ name: text, running: flag, healthy: flag }).array(),
  /** Why Krill does not start although Swarm placed it here; absent if nothing prevents it. */
  krillRefusal: extra<KrillRefusal>(),
  /** Another program listens on Krill's port here. */
  krillPortTaken: extra<true>(),
  /** The empty files in the data of the Krill that runs or ran here, in words. */
  krillDamage: extra<string>(),
  /** The progress of a Krill that starts here and does not answer yet. */
  krillStart: extra<string>(),
  /** Krill's CA, on the node that runs Krill; absent with a test bed or a repository alone. */
  ca: extra<CaProgress>(),
  /** With `krill.mode: repository`, on the node that runs Krill: the number of its publishers. */
  publishers: extra<number>(),
  /** An update that waits for `krillmanager accept`; absent if there is none. */
  held: partOf<HeldUpdate>({ session: text, serial: number, points: texts }).optional(),
  /** The operator's own certificate, from which renewals are read; absent with another mode. */
  certificateSource: extra<CertificateSource>(),
  /** Set if the cluster's own authority issues NGINX's certificate (`tls.mode: private`). */
  privateTls: extra<true>(),
  /** The certificate that NGINX presents here; absent if there is none. */
  certificate: extra<ServedCertificate>(),
  /** The last audit, as this node has read it from the volume; null if there was none. */
  audit: partOf<AuditSummary>({ at: text }).nullish(),
  /** When the newest backup in `backup.directory` here was made, ISO 8601; null: there is none. */
  lastBackup: extra<string | null>(),
  /** The path of that backup. */
  lastBackupFile: extra<string>(),
  /** Time of the newest backup that this node copied off site; null: none is known. */
  lastCopiedBackup: extra<string | null>(),
  /** The texts of `faults`, for earlier releases and for people. */
  problems: texts,
  /** Absent if the agent is of an earlier release: use {@link faultsOf}. */
  faults: partOf<Fault>({ code: text, what: text, todo: text, about: texts.optional() })
    .array()
    .optional(),
  /** Worth knowing, but not a problem of this node; absent if there is nothing. */
  notes: texts.optional(),
  /** What the agent does next or waits for, in words. */
  doing: text,
}));

/** The faults of a node, also if its agent sends only texts. */
export function faultsOf({ faults, problems, krillRefusal }: NodeStatus): readonly Fault[] {
  const fromText = (text: string): Fault =>
    krillRefusal !== undefined && text === describeRefusal(krillRefusal)
      ? refusalFault(krillRefusal)
      : otherFault(text);
  return faults?.length ? faults : problems.map(fromText);
}

/** Whether a node has answered, and reports one of these faults. */
export const hasFault = (status: NodeStatus | undefined, ...codes: readonly FaultCode[]): boolean =>
  status !== undefined &&
  faultsOf(status).some((found) => codes.some((code) => code === found.code));

/** What a CA needs before relying parties can use its first ROA, in this order. */
export const caNeeds = ['repository', 'parent', 'resources', 'roas'] as const;

export interface CaProgress {
  readonly handle: string;
  /** The first need that is not met; null if all are. */
  readonly lacks: (typeof caNeeds)[number] | null;
}

/** Times are in ISO 8601. */
export interface ServedCertificate {
  readonly names: readonly string[];
  readonly issuer: string;
  /** The first expiry in its chain. */
  readonly notAfter: string;
  /** Whose expiry that is, unless it is the certificate's own. */
  readonly expiringIssuer?: string;
  /** The next renewal by the agents, or the next try after a failure; null if none is planned. */
  readonly renewAt: string | null;
}

/** The file that `tls.certificate` names, on this node. */
export interface CertificateSource {
  readonly file: string;
  readonly present: boolean;
  /** When the certificate in use expires, in ISO 8601. */
  readonly expiresAt?: string;
}

export interface ComponentStatus {
  readonly name: string;
  readonly id: string;
  readonly running: boolean;
  readonly healthy: boolean;
  /** When its container was started, ISO 8601; absent if it never was. */
  readonly startedAt?: string;
}

export type Domains = ServiceSettings['domains'];

/** Whether a service runs on the node and is healthy; false if no agent answers. */
export const hasComponent = (status: NodeStatus | null | undefined, name: string): boolean =>
  status?.parts.some((part) => part.name === name && part.running && part.healthy) ?? false;

/** The node serves, and has Docker, the volume and the Swarm. A stopped node serves nothing. */
export const isHealthy = ({ serving, stopped, copies, storage, swarm }: NodeStatus): boolean =>
  (stopped === true || (serving.healthy && serving.ready)) &&
  copies !== undefined &&
  ['ok', 'healing', 'client'].includes(storage) &&
  (swarm === 'manager' || swarm === 'worker');

/** Why Krill does not start on a node. It is stored on the node, so it needs no volume. */
export interface KrillRefusal {
  /** The code of the fault; absent if the supervisor is of an earlier release. */
  readonly code?: string;
  /** Completes "Krill is not started: …". */
  readonly because: string;
  readonly todo: string;
  /** True if an initialisation died and cannot continue. `init` offers to start over. */
  readonly startOver: boolean;
  /** True while it waits for the locks of another Krill, which may be stopping: no failure yet. */
  readonly waits?: boolean;
  /** When the supervisor last found this, by its node's clock: milliseconds since the epoch. */
  readonly atMs: number;
}

export const refusalFault = ({ code, because, todo }: KrillRefusal): Fault => ({
  code: code ?? ('krill-refused' satisfies FaultCode),
  what: `Krill is not started: ${because}`,
  todo,
});

export const describeRefusal = (refusal: KrillRefusal): string =>
  describeFault(refusalFault(refusal));

/** @param files paths below Krill's data directory; one at least */
export function describeEmptyFiles([first, ...others]: readonly string[]): string {
  return others.length === 0 ? `${first} is empty` : `${first} and ${others.length} more are empty`;
}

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

/** What the firewalls reject, so that a degraded part looks like a dead one. */
export interface ShutOut {
  /**
   * - `node`: it leaves the volume and the Swarm, and cannot run Krill.
   * - `brick`: only its brick leaves the volume.
   * - `link`: the two nodes reach each other's bricks, Swarm and Krill no more.
   */
  readonly kind: 'node' | 'brick' | 'link';
  /** One node, or the two ends of a link. */
  readonly nodes: readonly Ip[];
}
