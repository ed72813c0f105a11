import { stat } from 'node:fs/promises';
import {
  type BrickReport,
  type DiskHealth,
  type HealthReport,
  type Ip,
  paths,
} from '@krillmanager/core';
import {
  monotonicMs,
  orWhenMissing,
  removeSyncedWrites,
  timeSyncedWrite,
} from '@krillmanager/host';
import { metaDirOf } from '@krillmanager/storage/brick/brick-layout';
import { type OwnBrick, readBrickIds } from '@krillmanager/storage/brick/own-brick';
import { brickPinger, connectToBrick, readBrickPort } from '@krillmanager/storage/brick/ping-brick';
import { withoutOverlap } from '../../without-overlap.ts';
import { scoreGauge } from './degradation-score.ts';

/** The number of timed writes. Their median ignores a burst, and follows a lasting change after half of them. */
const writeSamples = 21;

export function diskGauge(path: string, timeWrite: (sent: () => void) => Promise<number>) {
  let durationsMs: readonly number[] = [];
  const { tick, strain, waitsMs } = scoreGauge(async (sent) => {
    durationsMs = [...durationsMs, await timeWrite(sent)].slice(-writeSamples);
  });
  const health = (): DiskHealth => {
    const median = durationsMs.toSorted((a, b) => a - b)[Math.floor(writeSamples / 2)] ?? 0;
    const usualMs = durationsMs.length < writeSamples ? null : Math.round(median * 10) / 10;
    return { path, strain: strain(), waitsMs: waitsMs(), usualMs };
  };
  return { tick, health };
}

/** The files of the brick change slowly, and each failed ping is a line in its log. */
const checkEveryTicks = 5;

/**
 * Measures this node's disks and brick each second (a tick). `strain` is a score that rises while a probe is
 * overdue. No answer of this object waits for a disk.
 */
export function measureNode(brick: OwnBrick, self: Ip) {
  // While the brick is shut out, its own address is rejected here, too.
  const loopback = self.includes(':') ? '::1' : '127.0.0.1';
  let port: number | undefined;
  let pingMs: number | null = null;
  const pinger = brickPinger(async () => {
    port = await readBrickPort();
    return connectToBrick(loopback, port);
  });
  const stateDisk = diskGauge(paths.state, (sent) => timeSyncedWrite(paths.state, sent));
  const brickDisk = diskGauge(paths.brick, (sent) => timeSyncedWrite(metaDirOf(paths.brick), sent));
  let ticks = 0;
  let isRunning = false;
  /** While the disk stalls, the last values stay. */
  let brickFacts = {
    bricks: null as readonly Ip[] | null,
    report: null as BrickReport | null,
    hasOwnDisk: false,
  };

  const pings = scoreGauge(async (sent) => {
    // A brick that is down is pinged only at every fifth tick.
    if (!isRunning && pingMs !== null && ticks % checkEveryTicks !== 1) return;
    const beganMs = monotonicMs();
    isRunning = await pinger.ping(sent);
    pingMs = monotonicMs() - beganMs;
  });
  const readBrickFacts = withoutOverlap(async () => {
    const bricks = [...(await orWhenMissing(new Map<Ip, string>(), readBrickIds())).keys()];
    // The heartbeats need this list, even if the brick's disk fails.
    brickFacts = { ...brickFacts, bricks: bricks.length === 0 ? null : bricks };
    // A removed brick stays on its disk.
    const report = bricks.includes(self) ? await brick.report() : null;
    const hasOwnDisk =
      report !== null && (await stat(paths.brick)).dev !== (await stat(paths.state)).dev;
    brickFacts = { ...brickFacts, report, hasOwnDisk };
  });
  const disks = () => (brickFacts.hasOwnDisk ? [stateDisk, brickDisk] : [stateDisk]);

  return {
    tick: (): void => {
      if (ticks++ % checkEveryTicks === 0) void readBrickFacts();
      for (const disk of disks()) disk.tick();
      if (brickFacts.report !== null) pings.tick();
    },
    health: (): Pick<HealthReport, 'disks' | 'brick'> => ({
      disks: disks().map(({ health }) => health()),
      brick: brickFacts.report && {
        ...brickFacts.report,
        runs: isRunning,
        strain: pings.strain(),
        ...(port !== undefined && { port }),
      },
    }),
    /** How long this node's brick took for its last ping. */
    pingMs: (): number => pingMs ?? 0,
    bricks: () => brickFacts.bricks,
    close: (): Promise<void> => {
      pinger.close();
      return removeSyncedWrites([paths.state, metaDirOf(paths.brick)]);
    },
  };
}
