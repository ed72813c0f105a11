/**
 * Keeps two Krills from running at once after a shut-out. In a shut-out, the healthy nodes cut a
 * degraded node off from the shared volume with firewall rules.
 *
 * That frees its locks on the volume at once. But its heartbeats continue, so its supervisor
 * assumes that another node has failed, and kills its Krill only after the longest timeout. A new
 * holder of the locks must wait for that before it starts Krill.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { monotonicMs } from '@krillmanager/host';
import { type MajorityRecord, parseMajority } from '@krillmanager/krill-locks/majority';
import { maxShutOutKillMs } from '@krillmanager/krill-locks/timing';
import type { Supervision } from '../supervision.ts';

/** The other nodes decide a shut-out without an agent whose last report is 8 s old. This limit is lower, to be safe. */
const agentSilentMs = 5000;

/** An agent that is silent, or has just started, may have missed a shut-out. */
const mayMissShutOut = ({ isDispensable, seenAt, since }: MajorityRecord, nowMs: number): boolean =>
  isDispensable === true && (nowMs - seenAt > agentSilentMs || nowMs - since < agentSilentMs);

/**
 * Call it with the locks held. It returns at once unless the local agent has recorded a recent
 * shut-out, or may have missed one.
 */
export async function awaitShutOutKrill(
  { paths, log }: Pick<Supervision, 'paths' | 'log'>,
  signal: AbortSignal,
): Promise<void> {
  const record = await readFile(paths.majority, 'utf8')
    .then(parseMajority)
    .catch(() => null);
  const nowMs = monotonicMs();
  const isUnknown = record !== null && mayMissShutOut(record, nowMs);
  const ageMs = isUnknown ? 0 : nowMs - (record?.shutOutAt ?? Number.NEGATIVE_INFINITY);
  const remainingMs = maxShutOutKillMs - ageMs;
  // A monotonic time in the future was recorded before a reboot.
  if (remainingMs <= 0 || remainingMs > maxShutOutKillMs) return;
  const because = `a node ${isUnknown ? 'may be' : 'is'} shut out: waiting until no Krill can run there any more`;
  await writeFile(paths.waiting, because);
  log(because);
  await pause(remainingMs, undefined, { signal });
}
