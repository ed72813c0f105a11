// Finds the state of the volume and of this node's brick. A brick is complete once its first heal has finished.
import {
  type Brick,
  brickSchema,
  field,
  hostName,
  type Ip,
  isFresh,
  messageOf,
  nodeOf,
  onVolume,
  type RecordOf,
  readableToAll,
  readRecord,
  recordOf,
  type StorageHealth,
  type VolumeState,
  volumeName,
  volumeStateSchema,
} from '@krillmanager/core';
import { type BrickCounts, type NodeView, selfOf } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/** How often glusterd is asked. Its commands lock the whole cluster. */
export const storagePollMs = 30_000;
/** An older report is ignored, because its author no longer polls. */
const reportValidMs = 3 * storagePollMs;
const renewAfterMs = 2 * storagePollMs;

/** The state of the volume, as far as this node knows. */
interface PollResult {
  readonly health: StorageHealth;
  /** Every brick is online. */
  readonly allRun: boolean;
  /** Every brick is online, and nothing waits for a heal. */
  readonly isWhole: boolean;
  /** glusterd says that this node's brick does not run, although it was complete. */
  readonly isBrickDown: boolean;
  readonly volume: VolumeState | null;
  /** Null unless this agent has polled glusterd for the cluster. */
  readonly bricks: BrickCounts | null;
  /** Entries that the bricks are known to lack. They are found while the bricks are filled. */
  readonly unhealedEntries: number;
  /** Servers that this server's glusterd rejects as peers, and they reject it. */
  readonly rejected: readonly Ip[];
  /** Why the report could not be written, e.g. because the volume is full; null if it was. */
  readonly writeFailure: string | null;
}

/**
 * The polling agent asks glusterd, and writes a report to the volume for the others. Without a
 * report, each agent asks its own glusterd.
 */
export async function pollStorage(
  ports: StorageTaskPorts,
  view: NodeView,
  isPoller: boolean,
): Promise<PollResult> {
  const { files, clock } = ports;
  const isAnswering = view.mount.mounted && view.mount.answering;
  const storedReport = isAnswering && !isPoller ? await readReport(files) : null;
  const isRecent =
    storedReport !== null && Math.abs(clock.now() - storedReport.atMs) <= reportValidMs;
  const brick = await ports.brick.report();
  // A report may be older than this brick. So only a fresh query of glusterd proves the brick complete.
  const usableReport =
    isRecent && (brick?.complete !== false || !hasBrick(storedReport, view)) ? storedReport : null;
  const report = usableReport ?? (await askGlusterd(ports, isAnswering));
  if (report === null) {
    return {
      health: 'absent',
      allRun: false,
      isWhole: false,
      isBrickDown: false,
      volume: null,
      bricks: null,
      unhealedEntries: 0,
      rejected: [],
      writeFailure: null,
    };
  }
  const mustPublish = usableReport === null && isPoller && isAnswering;
  const writeFailure = mustPublish
    ? await writeReport(ports, report).then(() => null, messageOf)
    : null;
  const { volume, online, healPending } = report;
  const allRun = online.length === volume.bricks.length;
  const isWhole = allRun && healPending === 0;
  const isFilled = brick?.complete === false && isWhole && hasBrick(report, view);
  if (isFilled) await ports.brick.markComplete();
  // A lookup gives nothing to a brick that is down. The next poll tries it again.
  if (isAnswering && allRun && healPending)
    void ports.brick.lookUpUnhealed().catch(() => undefined);
  // GlusterFS has nothing left to heal, and yet this brick blames another.
  if (isWhole && brick?.aheadOf?.length) void ports.brick.renewFullHeals().catch(() => undefined);
  const isComplete = isFilled || brick?.complete === true;
  const health = healthOf(report, view, isComplete);
  // The query starts a process. So a node whose brick runs leaves it to the agent that polls.
  const rejected =
    usableReport !== null && health !== 'down' ? [] : await rejectedPeers(ports.pool);
  return {
    // glusterd does not start the brick of a server that all others reject.
    health: health === 'down' && isAnswering && rejected.length > 0 ? 'rejected' : health,
    allRun,
    isWhole,
    isBrickDown:
      isComplete &&
      volume.status === 'started' &&
      hasBrick(report, view) &&
      !online.some(isOwnBrick(view)),
    volume,
    bricks: mustPublish
      ? { count: volume.bricks.length, online: online.length, healPending }
      : null,
    // Each complete brick counts the same entries.
    unhealedEntries: Math.ceil((healPending ?? 0) / Math.max(1, online.length - 1)),
    rejected,
    writeFailure,
  };
}

/** A volume without its quorum answers, and gives no file. */
const readReport = (files: StorageTaskPorts['files']) =>
  readRecord(files, onVolume.storage, reportSchema).catch(() => null);

async function writeReport(
  { files, isDegraded }: StorageTaskPorts,
  report: StorageReport,
): Promise<void> {
  // An unknown count must not look like zero to the other nodes.
  const record = { ...report, healPending: report.healPending ?? 1 };
  // While a brick is away, polls are frequent, and the volume's client leaks memory at each write.
  const isBrickAway = report.online.length < report.volume.bricks.length || isDegraded();
  const storedReport = isBrickAway ? await readReport(files) : null;
  const isRecent = storedReport !== null && isFresh(report.atMs - storedReport.atMs, renewAfterMs);
  if (isRecent && essentialsOf(storedReport) === essentialsOf(record)) return;
  await files.write(onVolume.storage, JSON.stringify(record), readableToAll);
}

/** The size of a backlog changes all the time. It can wait for the next renewal. */
const essentialsOf = ({ volume, online, healPending }: StorageReport): string =>
  JSON.stringify([volume, online, healPending === 0]);

async function askGlusterd(
  { pool, clock }: StorageTaskPorts,
  withHealCount: boolean,
): Promise<StorageReport | null> {
  const volume = await pool.volume(volumeName);
  if (volume === null) return null;
  const online = await pool.onlineBricks(volumeName);
  const healPending = withHealCount ? await pool.healPending(volumeName) : null;
  return { volume, online, healPending, atMs: clock.now() };
}

const rejectedPeers = async (pool: StorageTaskPorts['pool']): Promise<readonly Ip[]> =>
  (await pool.peers())
    .filter(({ state }) => state === 'rejected')
    .map(nodeOf)
    .filter((ip) => ip !== null);

const isOwnBrick = (view: NodeView) => {
  const self = selfOf(view);
  return (brick: Brick): boolean => self !== null && brick.host === hostName(self);
};

const hasBrick = ({ volume }: StorageReport, view: NodeView): boolean =>
  volume.bricks.some(isOwnBrick(view));

/** The health of the brick alone, without the mount. A mount's stall may be over long before the next poll. */
function healthOf(report: StorageReport, view: NodeView, isComplete: boolean): StorageHealth {
  // A node that does not know its own address in the list cannot tell whether it has a brick.
  if (selfOf(view) === null) return 'absent';
  if (!hasBrick(report, view)) return 'client';
  if (!report.online.some(isOwnBrick(view))) return 'down';
  return isComplete && report.healPending === 0 ? 'ok' : 'healing';
}

/** The answers of glusterd that one agent collected for all. */
type StorageReport = RecordOf<typeof reportSchema>;
const reportSchema = recordOf(() => ({
  volume: field.record(volumeStateSchema),
  online: field.record(brickSchema).array(),
  healPending: field.numberOrNull,
  /** The clock of the agent that asked, milliseconds since the epoch. */
  atMs: field.number,
}));
