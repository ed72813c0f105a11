import type { Ip } from '../base/ip.ts';
import { field, type RecordOf, recordOf, schemaOf } from '../base/record-schema.ts';
import { brickReportFields, type ShutOut, shutOutSchema } from '../status/node-status.ts';

/**
 * About the seconds for which a probe has lately been overdue. It rises by one each second, and
 * falls by a quarter. So a fault that comes and goes adds up, and a single short one does not.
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
    /** It is only remembered: the node's agent has stopped reporting. */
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
    /** The newest of `readmissions`. 1.6.0 refuses a report without it. */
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
  /** Its links with any strain. A link to a node whose heartbeats reach nobody has none: that node is down. */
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
  /** What it would shut out. Nothing happens until the others propose the same. */
  proposal: record(shutOutSchema).nullable(),
  /** What it has measured of others. */
  suspicions: list({
    ip,
    /**
     * - `late`: the server is up, and its agent answers late or not at all. That alone harms nobody.
     * - `unresponsive`: its brick answers late, too.
     * - `flapping`: it drops off the network again and again.
     */
    is: word<'late' | 'unresponsive' | 'flapping'>(),
  }),
  /** For an agent that starts. Its times count from this report. */
  memory: memory().optional(),
  /** For a node that is shut out, and so cannot read the settings. */
  drained: ips,
}));

export type DiskHealth = HealthReport['disks'][number];
export type Suspicion = HealthReport['suspicions'][number];
export type ShutOutHistory = NonNullable<HealthReport['memory']>;
export type Readmission = ShutOutHistory['last'];

/** The cluster as one agent sees it. */
export interface HealthPicture {
  readonly nodes: readonly Ip[];
  /** Only recent ones. A node that is down is missing. */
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
