import {
  type DeltaReference,
  type FileReference,
  filesOf,
  type Notification,
} from '@krillmanager/rrdp/notification';

export interface UpdatePlan {
  readonly do: 'nothing' | 'update' | 'refuse';
  readonly because: string;
  /** Whether deltas may update our version. Otherwise only the snapshot counts. */
  readonly trustsDeltas: boolean;
}

/**
 * What is needed to serve `offered` after `served`.
 *
 * Within a session, serials only grow (RFC 8182, 3.3.1). A smaller serial means that the source was
 * reset to an older state. Clients would not see its changes until it starts a new session. A delta
 * with another hash than before (RFC 9697, 4) means that the source has rewritten its history. Then
 * only its snapshot is reliable.
 */
export function planUpdate(served: Notification | undefined, offered: Notification): UpdatePlan {
  if (!served) return update('nothing is served yet', true);
  if (served.session !== offered.session) return update(`new session ${offered.session}`, false);
  if (offered.serial < served.serial) {
    const because = `the source went back from serial ${served.serial} to ${offered.serial} in session ${served.session}`;
    return { do: 'refuse', because, trustsDeltas: false };
  }
  const changedDelta = mutatedDelta(served, offered);
  if (changedDelta)
    return update(`the hash of delta ${changedDelta.serial} changed (RFC 9697)`, false);
  if (offered.serial > served.serial) {
    return update(`serial ${offered.serial} follows ${served.serial}`, true);
  }
  if (filesOf(served).map(nameWithHash).join() === filesOf(offered).map(nameWithHash).join()) {
    return { do: 'nothing', because: 'nothing new', trustsDeltas: true };
  }
  const isSameState = served.snapshot.hash === offered.snapshot.hash;
  return update(`other files for serial ${offered.serial}`, isSameState);
}

const update = (because: string, trustsDeltas: boolean): UpdatePlan => ({
  do: 'update',
  because,
  trustsDeltas,
});

function mutatedDelta(served: Notification, offered: Notification): DeltaReference | undefined {
  const hashBySerial = new Map(served.deltas.map(({ serial, hash }) => [serial, hash]));
  return offered.deltas.find(({ serial, hash }) => (hashBySerial.get(serial) ?? hash) !== hash);
}

const nameWithHash = ({ path, hash }: FileReference): string => `${path} ${hash}`;
