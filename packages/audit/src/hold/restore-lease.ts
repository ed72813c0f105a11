/**
 * Nodes hold back an update that removes many ROAs, but an agent publishes it once new or repaired
 * payloads have waited behind it for `hold.maxDelayMinutes`. While `restore` is undoing the
 * removal, it postpones that deadline by renewing a lease: a timestamp on the shared volume.
 *
 * The lease postpones nothing else. The update is still published if most other nodes serve it, if
 * a review finds it harmless, or if krillsync ends the hold because served manifests expire soon.
 *
 * The cluster's command lock cannot serve for this: `restore` tests its backup for minutes before
 * it locks.
 */

import { field, minuteMs, onVolume, readableToAll, readRecord, recordOf } from '@krillmanager/core';
import type { TaskPorts } from '@krillmanager/tasks';

type LeasePorts = Pick<TaskPorts, 'files' | 'clock' | 'served'>;

const leaseSchema = recordOf(() => ({ atMs: field.number }));

const renewEveryMs = 30_000;
/** Long enough for the operator to retry a failed restore with another backup. */
const leaseMs = 5 * minuteMs;
const maxClockSkewMs = minuteMs;

/** Runs `work`, and keeps renewing the lease meanwhile if an update is held. */
export async function withRestoreLease<T>(
  { files, clock, served }: LeasePorts,
  work: () => Promise<T>,
): Promise<T> {
  // This node may lack content, or the hold. The hold record on the volume shows that other nodes may.
  const renew = async (): Promise<void> => {
    const isHeldHere = (await served.held()) !== null;
    if (!isHeldHere && (await files.read(onVolume.hold)) === null) return;
    await files.write(onVolume.restoring, JSON.stringify({ atMs: clock.now() }), readableToAll);
  };
  // The restore itself reports a volume that fails.
  const tryRenewal = () => renew().catch(() => undefined);
  await tryRenewal();
  const timer = setInterval(tryRenewal, renewEveryMs).unref();
  return work().finally(() => clearInterval(timer));
}

/**
 * When the lease expires, or 0 if there is none. A lease is ignored if it is unreadable, or dated
 * more than `maxClockSkewMs` ahead.
 */
export async function readLeaseEndMs({ files, clock }: LeasePorts): Promise<number> {
  const lease = await readRecord(files, onVolume.restoring, leaseSchema).catch(() => null);
  return lease === null || lease.atMs > clock.now() + maxClockSkewMs ? 0 : lease.atMs + leaseMs;
}
