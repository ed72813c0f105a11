/** True for the long counts and all cases of each list. `scripts/test --full` sets it. */
export const isFull = process.env['KRILLMANAGER_FULL'] === '1';

/** True for a release: `scripts/test --all` or `--full`. */
const isForRelease = isFull || process.env['KRILLMANAGER_ALL'] === '1';

/**
 * The points at which a command on the simulated cluster dies. A release has each. Other runs have
 * every third, and the seed chooses which: scripts/test takes it from the commit.
 */
export function* crashPoints(first: number, last = Number.POSITIVE_INFINITY): Generator<number> {
  const stride = isForRelease ? 1 : 3;
  const offset = (Number(process.env['KRILLMANAGER_SEED']) || 0) % stride;
  for (let point = first + offset; point <= last; point += stride) yield point;
}

export const counts = {
  /** Rounds of a client that fetches the notification from one node and the files from others. */
  mixedRounds: isFull ? 10_000 : 300,
  /** The same, while one of the nodes has a fault. */
  mixedRoundsInTrouble: isFull ? 2_000 : 100,
  /** The pause of a client that asks all the time, and that between two ROAs by krillc. */
  requestPauseMs: isFull ? 50 : 200,
  roaPauseMs: isFull ? 1000 : 4000,
  /** No fault of the drill begins after this time. The last one takes its time, too. */
  drillMinutes: isFull ? 60 : 2.5,
  /** How long the volume hangs while the agent is watched. */
  hangMs: isFull ? 60_000 : 15_000,
  /** rsync clients that are in mid-transfer when the tree switches. */
  rsyncClients: isFull ? 300 : 30,
  rsyncSwitches: isFull ? 300 : 15,
  /** The speed limit of each client, per second. */
  rsyncKibibytes: isFull ? 15 : 45,
  /** How long validators use a load balancer while Krill publishes. */
  balancedMs: isFull ? 600_000 : 15_000,
  /** Renewals of Krill's two locks while another process keeps trying to take them. */
  lockRenewals: isFull ? 2000 : 100,
  /** How often each brick restarts in turn while the locks are held. */
  brickRounds: isFull ? 3 : 1,
  /** The number of system calls at which krillsync is killed. Infinity: at every one. */
  killedCalls: isFull ? Number.POSITIVE_INFINITY : 8,
  /** Runs of `init` on the simulated cluster with crashes at random points. */
  randomCrashes: isForRelease ? 100 : 30,
  /** Random histories of a repository. */
  histories: isFull ? 2000 : 12,
  /** The model of bricks goes through each history of this many events, and random ones for this long. */
  brickEvents: isFull ? 3 : 2,
  brickHistoriesMs: isFull ? 20 * 60_000 : 0,
  /** How long each of five properties is fuzzed in a long run. Others have a count of documents. */
  fuzzMs: 12 * 60_000,
} as const;
