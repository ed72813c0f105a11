import type { Ip } from '../base/ip.ts';
import { field, recordOf } from '../base/record-schema.ts';
import type { BrickReport } from '../status/copy-state.ts';
import type { ShutOut } from '../status/node-status.ts';

/**
 * About the seconds for which a probe has lately been overdue. It rises by one each second, and
 * falls by a quarter. So a fault that comes and goes adds up, and a single short one does not.
 */
export type Strain = number;

/** From this strain on, a disk, a brick or a link fails. A backup's freeze of 5 s reaches half of it. */
export const failingStrain = 8;
/** Up to this strain, it counts as healthy. */
export const calmStrain = 2;

export interface DiskHealth {
  /** A directory on it. */
  readonly path: string;
  readonly strain: Strain;
  /** The age of the synced write that is under way; 0 if there is none. */
  readonly waitsMs: number;
  /** The median of the recent synced writes; null before there are enough. */
  readonly usualMs: number | null;
}

export interface BrickHealth extends BrickReport {
  /** Its process accepts connections. */
  readonly runs: boolean;
  readonly strain: Strain;
  /** Where the other nodes can ping it. */
  readonly port?: number | undefined;
}

export interface LinkHealth {
  readonly to: Ip;
  readonly strain: Strain;
  /** Answers come in time, so a high strain is from packets that had to be repeated. */
  readonly isAnswering: boolean;
}

/** What one node has measured of another. */
export interface Suspicion {
  readonly ip: Ip;
  /**
   * - `late`: the server is up, and its agent answers late or not at all. That alone harms nobody.
   * - `unresponsive`: its brick answers late, too.
   * - `flapping`: it drops off the network again and again.
   */
  readonly is: 'late' | 'unresponsive' | 'flapping';
}

/** One degraded part. A link has two nodes, in the order of the cluster's list. */
export type Cause = {
  readonly nodes: readonly Ip[];
  /** It is only remembered: the node's agent has stopped reporting. */
  readonly isSilent?: boolean;
} & (
  | { readonly kind: 'disk'; readonly disk: DiskHealth }
  | { readonly kind: 'brick' | 'unresponsive' | 'flapping' }
  | { readonly kind: 'link'; readonly loses: 'all' | 'large' | 'some' }
);

export const isSameShutOut = (one: ShutOut | null, other: ShutOut | null): boolean =>
  one?.kind === other?.kind && one?.nodes.join() === other?.nodes.join();

/** The end of a shut-out. `times`: how often in a row these nodes had been shut out. */
export interface Readmission {
  readonly nodes: readonly Ip[];
  readonly times: number;
  readonly atMs: number;
}

/** All that an agent remembers between two decisions. Times are monotonic milliseconds. */
export interface ShutOutMemory {
  /** What is shut out, and when it was last known or suspected to fail. */
  readonly held: { readonly shutOut: ShutOut; readonly failedAtMs: number } | null;
  /** The newest of `readmissions`, for agents of 1.3.0. They know only this one. */
  readonly last: Readmission;
  /** The last one of each node and each link. */
  readonly readmissions?: readonly Readmission[];
  readonly causes: readonly Cause[];
  /** A shut-out has had to end, and something has failed ever since. */
  readonly isInterrupted?: boolean;
}

/** What each agent measures, and tells the others once a second. */
export interface HealthReport {
  readonly disks: readonly DiskHealth[];
  /** Null if the node has none. */
  readonly brick: BrickHealth | null;
  /** Its links with any strain. A link to a node that nobody hears has none: that node is down. */
  readonly links: readonly LinkHealth[];
  /** The nodes whose small heartbeats do not reach it. */
  readonly unheard: readonly Ip[];
  readonly isManager: boolean;
  /** A container of Krill runs or waits here. Only known while a link fails. */
  readonly hasKrill: boolean;
  /** What it would shut out. Nothing happens until the others propose the same. */
  readonly proposal: ShutOut | null;
  /** Agents of 1.2.0 send none of the following. */
  readonly suspicions?: readonly Suspicion[];
  /** For an agent that starts. Its times count from this report. */
  readonly memory?: ShutOutMemory;
  /** For a node that is shut out, and so cannot read the settings. */
  readonly drained?: readonly Ip[];
}

const { text, texts, number, numberOrNull, flag, object, list } = field;

const diskFields = { path: text, strain: number, waitsMs: number, usualMs: numberOrNull };
const readmissionFields = { nodes: texts, times: number, atMs: number };
const partFields = { kind: text, nodes: texts };

export const healthReportSchema = recordOf<HealthReport>(() => ({
  disks: list(diskFields),
  brick: object({
    complete: flag,
    aheadOf: texts.nullable(),
    runs: flag,
    strain: number,
    port: number.optional(),
  }).nullable(),
  links: list({ to: text, strain: number, isAnswering: flag }),
  unheard: texts,
  isManager: flag,
  hasKrill: flag,
  proposal: object(partFields).nullable(),
  suspicions: list({ ip: text, is: text }).optional(),
  memory: object({
    held: object({ shutOut: object(partFields), failedAtMs: number }).nullable(),
    last: object(readmissionFields),
    readmissions: list(readmissionFields).optional(),
    causes: list({ ...partFields, isSilent: flag.optional(), disk: object(diskFields).optional() }),
    isInterrupted: flag.optional(),
  }).optional(),
  drained: texts.optional(),
}));

/** The cluster as one agent sees it. */
export interface HealthPicture {
  readonly nodes: readonly Ip[];
  /** Only recent ones. A node that is down or has an earlier release is missing. */
  readonly reports: ReadonlyMap<Ip, HealthReport>;
  readonly drained: readonly Ip[];
  /** How many Swarm managers the cluster should have. */
  readonly managers: number;
  /** The nodes that have a brick; null if that is not known. */
  readonly bricks: readonly Ip[] | null;
  readonly arbiter?: Ip | undefined;
  /** `storage.shutOutDegraded` */
  readonly isOn: boolean;
  readonly isPaused: boolean;
  /** This agent only acts as in a pause, until it has asked the others. */
  readonly isPauseAssumed?: boolean;
}
