/**
 * The last review of an update that krillsync holds back. It is stored on the shared volume, so
 * that another node can take over the reviews and keep the deadline.
 *
 * Invariant: a record outlives new serials and sessions during its hold, but no longer applies once
 * its serial is served.
 */

import {
  field,
  type HeldUpdate,
  holdReviewSchema,
  type RecordOf,
  type RepositoryVersion,
  recordOf,
} from '@krillmanager/core';
import { servesAtLeast } from './hold-peers.ts';

export type HoldRecord = RecordOf<typeof holdSchema>;
export const holdSchema = recordOf(() => ({
  session: field.text,
  serial: field.number,
  review: field.record(holdReviewSchema),
  atMs: field.number,
  /** Since when a new or repaired payload may have waited. Null if none has. */
  waitingSinceMs: field.numberOrNull,
}));

/**
 * Whether the record is of this hold, and not left over from an earlier one. A hold can span a new
 * session. Serials of two sessions cannot be compared, so the record's time decides then.
 */
export function belongsToHold(
  storedRecord: HoldRecord,
  held: HeldUpdate,
  served: RepositoryVersion | null,
): boolean {
  const isAlreadyPublished = servesAtLeast(served, storedRecord);
  if (isAlreadyPublished) return false;
  const wasWrittenDuringHold =
    held.since !== undefined && storedRecord.atMs >= Date.parse(held.since);
  return storedRecord.session === held.session || wasWrittenDuringHold;
}
