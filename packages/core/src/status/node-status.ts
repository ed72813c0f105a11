import type { Ip } from '../base/ip.ts';
import type { KrillSettings, ServiceSettings } from '../config/settings.ts';
import type { Pause } from '../events/pause.ts';
import { describeFault, type Fault, otherFault } from '../faults/fault.ts';
import type { FaultCode } from '../faults/fault-codes.ts';
import type { AuditSummary } from './audit.ts';
import type { BrickReport } from './copy-state.ts';
import type { HeldUpdate } from './held-update.ts';
import type { Installation } from './release-change.ts';

export type StorageHealth = 'ok' | 'healing' | 'down' | 'rejected' | 'absent' | 'client';
export type SwarmStanding = 'manager' | 'worker' | 'down' | 'absent';

/** A version of the repository. */
export interface RepositoryVersion {
  readonly session: string;
  readonly serial: number;
}

/** What the agent reports about its node over HTTP. No secrets. */
export interface NodeStatus {
  readonly ip: Ip | null;
  /** Absent if the agent is of an earlier release. */
  readonly hostname?: string;
  readonly release: string;
  /** Absent if the agent's release cannot install another one. */
  readonly installation?: Installation;
  readonly cluster: { readonly id: string; readonly epoch: number } | null;
  readonly nodes: readonly Ip[];
  /** The maximum age of this list by the last read of the volume; absent if it is unreadable. */
  readonly nodesReadAgoMs?: number;
  /** Set after `krillmanager stop`. */
  readonly stopped?: true;
  /** Set during `krillmanager pause`. */
  readonly pause?: Pause;
  /** Since when it has served this cluster's repository; absent if the agent is of an earlier release. */
  readonly servingSinceMs?: number;
  /** The serials that its krillsync remembers to have served; absent with an earlier release. */
  readonly servedRanges?: readonly {
    readonly session: string;
    readonly from: number;
    readonly to: number;
  }[];
  /** Set after `krillmanager drain`: load balancers send no clients, and Krill runs elsewhere. */
  readonly drained?: true;
  /** All drained nodes, by the settings that this node has; absent if there is none. */
  readonly drainedNodes?: readonly Ip[];
  readonly domains: Domains | null;
  /** Absent in no cluster, and if the agent's release has only the usual ones. */
  readonly uris?: ServiceSettings['uris'];
  /** Set if Krill does not compare ROAs with BGP, only because an earlier release formed the cluster. */
  readonly bgpOffByDefault?: true;
  /** Set on a mirror: the servers that it copies. */
  readonly origins?: readonly string[];
  /** The purpose of Krill; null before it is known. */
  readonly mode: KrillSettings['mode'] | null;
  readonly storage: StorageHealth;
  /** Whether its GlusterFS speaks only TLS; absent if the agent's release does not tell. */
  readonly storageTls?: boolean;
  /** Set if it does not, although the settings do not say so. */
  readonly plainByDefault?: true;
  /** The copies to which this node's volume client is connected, each as "HOST:PATH". */
  readonly copies?: readonly string[];
  /** The memory of that client. Null: no client runs, or it has no limit. Absent up to 1.4.0. */
  readonly volumeClient?: { readonly bytes: number | null; readonly limitBytes: number | null };
  /** Its own copy; null if it has none. Absent if the agent is of an earlier release. */
  readonly brick?: BrickReport | null;
  /** How many copies the volume has; absent if that is not known. */
  readonly copyCount?: number;
  /** The node whose brick has no data; absent if there is none, or with an earlier release. */
  readonly arbiter?: Ip;
  readonly swarm: SwarmStanding;
  /** Whether it leads the Swarm at this moment; absent if Docker does not answer. */
  readonly leadsSwarm?: boolean;
  /** Docker does not answer, so `parts` is empty. But Krill listens here, and answers. */
  readonly runsUnlistedKrill?: true;
  /** How many managers the cluster should have. */
  readonly managersWanted?: number;
  /** The nodes on which the Swarm starts nothing, by `docker node update`. Only its leader knows. */
  readonly swarmDrained?: readonly Ip[];
  /** What the cluster has shut out, because it is degraded; absent if nothing is. */
  readonly shutOut?: ShutOut;
  /** The Swarm has no service for Krill, although it should. Only its leader knows. */
  readonly lacksKrillService?: true;
  /** What NGINX and rsyncd serve here; null before there is any content. */
  readonly session: string | null;
  readonly serial: number | null;
  /** What rsync clients get; null if there is no tree. It may follow RRDP by half a minute. */
  readonly rsync?: RepositoryVersion | null;
  /** When the first valid manifest that is served expires, ISO 8601; absent if it is unknown. */
  readonly validUntil?: string;
  readonly serving: {
    readonly hash: string | null;
    /** Every service runs, and clients get content over both transports. */
    readonly healthy: boolean;
    /** Clients get content over both transports, and not all of it has expired. */
    readonly ready: boolean;
  };
  /** The product's containers on this node. */
  readonly parts: readonly PartStatus[];
  /** Why Krill does not start although Swarm placed it here; absent if nothing prevents it. */
  readonly krillRefusal?: KrillRefusal;
  /** Another program listens on Krill's port here. */
  readonly krillPortTaken?: true;
  /** The empty files in the data of the Krill that runs or ran here, in words. */
  readonly krillDamage?: string;
  /** The progress of a Krill that starts here and does not answer yet. */
  readonly krillStart?: string;
  /** Krill's CA, on the node that runs Krill; absent with a test bed or a repository alone. */
  readonly ca?: CaProgress;
  /** With `krill.mode: repository`, on the node that runs Krill: the number of its publishers. */
  readonly publishers?: number;
  /** An update that waits for `krillmanager accept`; absent if there is none. */
  readonly held?: HeldUpdate;
  /** The operator's own certificate, from which renewals are read; absent with another mode. */
  readonly certificateSource?: CertificateSource;
  /** Set if the cluster's own authority issues NGINX's certificate (`tls.mode: private`). */
  readonly privateTls?: true;
  /** The certificate that NGINX presents here; absent if there is none. */
  readonly certificate?: ServedCertificate;
  /** The last audit, as this node has read it from the volume; null if there was none. */
  readonly audit?: AuditSummary | null;
  /** When the newest backup in `backup.directory` here was made, ISO 8601; null: there is none. */
  readonly lastBackup?: string | null;
  /** The path of that backup. */
  readonly lastBackupFile?: string;
  /** Time of the newest backup that this node copied off site; null: none is known. */
  readonly lastCopiedBackup?: string | null;
  /** The texts of `faults`, for earlier releases and for people. */
  readonly problems: readonly string[];
  /** Absent if the agent is of an earlier release: use {@link faultsOf}. */
  readonly faults?: readonly Fault[];
  /** Worth knowing, but not a problem of this node; absent if there is nothing. */
  readonly notes?: readonly string[];
  /** What the agent does next or waits for, in words. */
  readonly doing: string;
}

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
  readonly notAfter: string;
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

export interface PartStatus {
  readonly name: string;
  readonly id: string;
  readonly running: boolean;
  readonly healthy: boolean;
  /** When its container was started, ISO 8601; absent if it never was. */
  readonly startedAt?: string;
}

export type Domains = ServiceSettings['domains'];

/** Whether a service runs on the node and is healthy; false if no agent answers. */
export const hasPart = (status: NodeStatus | null | undefined, name: string): boolean =>
  status?.parts.some((part) => part.name === name && part.running && part.healthy) ?? false;

/** The node serves, and has Docker, the volume and the Swarm. A stopped node serves nothing. */
export const isWell = ({ serving, stopped, copies, storage, swarm }: NodeStatus): boolean =>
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
