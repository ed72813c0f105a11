import {
  type Clock,
  type ClusterSettings,
  type Fault,
  fault,
  hourMs,
  messageOf,
} from '@krillmanager/core';
import { isFresh, watch } from '../node/periodic.ts';

/** The agent looks every 10 s, and no line waits longer than 10 minutes. */
const everyMs = 9 * 60_000;
/** A store may be away for a while. Nothing is lost meanwhile. */
const patienceMs = hourMs;

interface UploadPorts {
  readonly clock: Pick<Clock, 'now'>;
  readonly uploadLogs: () => Promise<string | null>;
}

interface Seen {
  readonly memory: { readonly settings: Pick<ClusterSettings, 'log'> | null };
}

/** Copies logs to `log.remote`. It reports a problem if none was copied for an hour. */
export function logUpload({ clock, uploadLogs }: UploadPorts) {
  let [triedAtMs, doneAtMs] = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY];
  let last: { readonly remote?: string | undefined; readonly faults: readonly Fault[] };
  last = { faults: [] };

  const upload = async (remote: string): Promise<readonly Fault[]> => {
    triedAtMs = clock.now();
    const failure = await uploadLogs().catch(messageOf);
    if (failure === null) doneAtMs = clock.now();
    const mayWait = remote === last.remote && isFresh(clock.now() - doneAtMs, patienceMs);
    if (failure === null || mayWait) return [];
    const what = `logs are not copied to ${remote}: ${failure}`;
    return [fault('logs-not-copied', what, 'check the remote with "rclone lsd" on this node')];
  };

  return watch(0, clock.now, async ({ memory: { settings } }: Seen) => {
    const remote = settings?.log.remote;
    // A new remote is tried at once, so that the operator sees whether it works.
    if (remote === last.remote && isFresh(clock.now() - triedAtMs, everyMs)) return last.faults;
    last = { remote, faults: remote === undefined ? [] : await upload(remote) };
    return last.faults;
  });
}
