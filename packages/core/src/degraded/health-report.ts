import type { Ip } from '../base/ip.ts';
import { field, type RecordOf, recordOf, schemaOf } from '../base/record-schema.ts';
import { brickReportFields, type ShutOut, shutOutSchema } from '../status/node-status.ts';

/**
 * What the agents tell each other about degraded parts: a stalled disk, a hung GlusterFS brick, a lossy link. A
 * shut-out isolates such a part by firewall, and a readmission ends that. Each `strain` is a `DegradationScore`.
 */

/**
 * Roughly the seconds for which a probe has lately been overdue. It rises by 1 per second while the probe is overdue,
 * and falls by 0.25 per second otherwise. So a recurring fault adds up, and a single short one does not.
 */
export type DegradationScore = number;

export const isSameShutOut = (one: ShutOut | null, other: ShutOut | null): boolean =>
  one?.kind === other?.kind && one?.nodes.join() === other?.nodes.join();

const { flag, ip, ips, list, literal, number, numberOrNull, object, record, text, word } = field;

const disk = () =>
  object({
    /** A directory on it. */
    path: text,
    strain: number,
    /** The age of the synced write that is under way; 0 if there is none. */
    waitsMs: number,
    /** The median of the recent synced writes; null before there are enough. */
    usualMs: numberOrNull,
  });
/** The end of a shut-out. `times`: how often in a row these nodes had been shut out. */
const readmission = () => object({ nodes: ips, times: number, atMs: number });
const hasNoDetails = (kind: string): boolean => kind !== 'disk' && kind !== 'link';

/** One degraded part. A link has two nodes, in the order of the cluster's list. */
export type Cause = RecordOf<typeof causeSchema>;
const causeSchema = schemaOf(() =>
  object({
    nodes: ips,
    /** The cause is known only from an earlier report, because the node's agent has stopped reporting. */
    isSilent: flag.optional(),
  }).and(
    object({ kind: literal('disk'), disk: disk() })
      .or(object({ kind: literal('link'), loses: word<'all' | 'large' | 'some'>() }))
      .or(object({ kind: word<'brick' | 'unresponsive' | 'flapping'>().refine(hasNoDetails) })),
  ),
);

/** All that an agent remembers between two decisions. Times are monotonic milliseconds. */
const memory = () =>
  object({
    /** What is shut out, and when it was last known or suspected to fail. */
    held: object({ shutOut: record(shutOutSchema), failedAtMs: number }).nullable(),
    /** The newest of `readmissions`. 2.0.0 refuses a report without it. */
    last: readmission(),
    /** The last one of each node and each link. */
    readmissions: readmission().array(),
    causes: record(causeSchema).array(),
    /** A shut-out has had to end, and something has failed ever since. */
    isInterrupted: flag.optional(),
  });

/** What each agent measures, and tells the others once a second. */
export type HealthReport = RecordOf<typeof healthReportSchema>;
export const healthReportSchema = recordOf(() => ({
  disks: disk().array(),
  /** Null if the node has none. */
  brick: object({
    ...brickReportFields(),
    /** Its process accepts connections. */
    runs: flag,
    strain: number,
    /** Where the other nodes can ping it. */
    port: number.optional(),
  }).nullable(),
  /** This node's links with a strain above 0. A peer that nobody hears is down, so the link to it gets no strain. */
  links: list({
    to: ip,
    strain: number,
    /** Answers come in time, so a high strain is from packets that had to be repeated. */
    isAnswering: flag,
  }),
  /** The nodes whose small heartbeats do not reach it. */
  unheard: ips,
  isManager: flag,
  /** A container of Krill runs or waits here. Only known while a link fails. */
  hasKrill: flag,
  /** What this agent would shut out. Nothing happens until the other agents propose the same. */
  proposal: record(shutOutSchema).nullable(),
  /** The other nodes that this agent finds degraded. */
  suspicions: list({
    ip,
    /**
     * - `late`: the server is up, and its agent answers late or not at all. That alone harms nobody.
     * - `unresponsive`: its brick answers late, too.
     * - `flapping`: it drops off the network again and again.
     */
    is: word<'late' | 'unresponsive' | 'flapping'>(),
  }),
  /** Lets a starting agent take over the history of shut-outs. Its times are relative to this report. */
  memory: memory().optional(),
  /** The drained nodes. A node that is shut out cannot read them from the settings on the volume. */
  drained: ips,
}));

export type DiskHealth = HealthReport['disks'][number];
export type Suspicion = HealthReport['suspicions'][number];
export type ShutOutHistory = NonNullable<HealthReport['memory']>;
export type Readmission = ShutOutHistory['last'];

/** The cluster as one agent sees it. */
export interface HealthPicture {
  readonly nodes: readonly Ip[];
  /** The recent report of each node. A node that is down has none. */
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
  /** No pause is known, but this agent acts as in one until it has asked the other agents. */
  readonly isPauseAssumed?: boolean;
}
