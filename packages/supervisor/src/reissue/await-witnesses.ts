// A witness is a node that stayed up since Krill last ran. It rules out that Krill's data was reverted,
// e.g. to a snapshot of the virtual machines.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { allNodesWereDown, witnessReportSchema } from '@krillmanager/core';
import { monotonicMs } from '@krillmanager/host';
import { readVolumeRecord } from '../records.ts';
import type { Supervision } from '../supervision.ts';
import { readClock } from './clock.ts';

/** The agent asks every 10 s, and silent nodes delay it. */
const witnessesAwaitedMs = 30_000;
const readEveryMs = 200;

/**
 * Call it with the locks held. If this node has not seen Krill since its boot, it waits until the
 * agent has asked the other nodes. Earlier answers do not count: those nodes may be reverted by now.
 * @returns why Krill's data may have been reverted; null if that is ruled out
 */
export async function awaitWitnesses(
  { paths, log }: Pick<Supervision, 'paths' | 'log'>,
  signal: AbortSignal,
  timeoutMs = witnessesAwaitedMs,
): Promise<string | null> {
  const sinceMs = monotonicMs();
  if ((await readClock(paths)) === null) return null;
  for (let isFirst = true; !existsSync(paths.krillSeen); isFirst = false) {
    const report = await readVolumeRecord(paths.witnesses, witnessReportSchema).catch(() => null);
    if (report?.doubt === allNodesWereDown) return report.doubt;
    if (report !== null && report.askedAtMs >= sinceMs) {
      if (report.doubt === null) log('the other nodes rule out a revert');
      return report.doubt;
    }
    if (monotonicMs() - sinceMs >= timeoutMs)
      return "a revert cannot be ruled out: this node's agent has neither seen Krill nor asked the other nodes";
    if (isFirst) {
      const because = 'waiting until the agent has asked the other nodes whether they stayed up';
      await writeFile(paths.waiting, because);
      log(because);
    }
    await pause(readEveryMs, undefined, { signal });
  }
  return null;
}
