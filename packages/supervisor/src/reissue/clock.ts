import { writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import {
  type ClockReport,
  clockAwaitedMs,
  clockReportSchema,
  durationText,
  hasClockJumped,
} from '@krillmanager/core';
import { monotonicMs } from '@krillmanager/host';
import type { KrillPaths } from '../paths.ts';
import { refusalEveryMs } from '../policy.ts';
import { readVolumeRecord, reportWait } from '../records.ts';
import type { Supervision } from '../supervision.ts';

/** The wall clock minus the monotonic clock. It changes when the wall clock is stepped. */
export const clockOffsetMs = (): number => Date.now() - monotonicMs();

/** Null until the agent has reported. */
export const readClock = ({ clock }: KrillPaths): Promise<ClockReport | null> =>
  readVolumeRecord(clock, clockReportSchema).catch(() => null);

export async function isSynchronised(paths: KrillPaths): Promise<boolean> {
  const clock = await readClock(paths);
  return clock?.state === 'synchronised' && !hasClockJumped(clockOffsetMs(), clock.offsetMs);
}

/** A clock is most often wrong at a boot. What Krill signs with it may be invalid. */
export async function awaitClock({ paths, log, signal }: Supervision): Promise<void> {
  const endMs = monotonicMs() + clockAwaitedMs;
  const isAwaited = async () =>
    monotonicMs() < endMs && (await readClock(paths))?.state === 'awaited';
  if (!(await isAwaited())) return;
  const because = 'the clock is not synchronised yet';
  const remedy = `see "timedatectl"; Krill starts ${durationText(clockAwaitedMs)} after the boot at the latest`;
  log(`waiting: ${because}`);
  await writeFile(paths.waiting, because);
  do {
    await reportWait(paths, 'clock-awaited', because, remedy);
    await pause(refusalEveryMs, undefined, { signal });
  } while (await isAwaited());
}
