// A hold must not publish a mistake while `restore` corrects it. The cluster's lock would not show
// that, because the command first tries its backup for minutes.
import { field, minuteMs, onVolume, readableToAll, readRecord, recordOf } from '@krillmanager/core';
import type { TaskPorts } from '@krillmanager/tasks';

type LeasePorts = Pick<TaskPorts, 'files' | 'clock' | 'served'>;

const leaseSchema = recordOf<{ readonly atMs: number }>(() => ({ atMs: field.number }));

const renewEveryMs = 30_000;
/** Time to start again with another backup. */
const leaseMs = 5 * minuteMs;

/** Delays the deadline of a present hold until some minutes after this work. */
export async function withRestoreLease<T>(
  { files, clock, served }: LeasePorts,
  work: () => Promise<T>,
): Promise<T> {
  // A new node holds nothing itself, but an agent's review shows that there may be a hold.
  const renew = async (): Promise<void> => {
    if ((await served.held()) === null && (await files.read(onVolume.hold)) === null) return;
    await files.write(onVolume.restoring, JSON.stringify({ atMs: clock.now() }), readableToAll);
  };
  // The restore itself reports a volume that fails.
  const tryRenewal = () => renew().catch(() => undefined);
  await tryRenewal();
  const timer = setInterval(tryRenewal, renewEveryMs).unref();
  return work().finally(() => clearInterval(timer));
}

/** When the last lease expires; 0 without one. One from a clock that was ahead does not count. */
export async function readLeaseEndMs({ files, clock }: LeasePorts): Promise<number> {
  const lease = await readRecord(files, onVolume.restoring, leaseSchema).catch(() => null);
  return lease === null || lease.atMs > clock.now() + minuteMs ? 0 : lease.atMs + leaseMs;
}
