/**
 * The record of a version that is held (not published) because it removes too much.
 *
 * Terms, as they are stored: `removed` counts the objects that disappear, `of` all served objects,
 * and `points` lists the publication points that lose everything.
 *
 * Invariant: parsing drops an invalid optional field, and keeps the rest of the record.
 */

import type { Loss, Removal } from '@krillmanager/rrdp/changes/hold-rule';
import type { Version } from '@krillmanager/rrdp/rrdp-root';

export interface HeldVersion extends Version, Removal {
  /** When the hold began, also if it was for an earlier serial. ISO 8601. */
  readonly since?: string | undefined;
  /** When the first served manifest expires, and when the hold ends by itself. ISO 8601. */
  readonly expiresAt?: string | undefined;
  readonly endsAt?: string | undefined;
  readonly interim?: Interim | undefined;
  /** Of an acceptance that was decided by what one node serves: that node's serial. */
  readonly maxServedSerial?: number | undefined;
}

/**
 * The last interim version, and when it was made. Such a version is served during a hold, in an
 * RRDP session of its own. It has the old objects, plus the updates of CAs that cannot wait.
 */
interface Interim {
  readonly session: string;
  readonly at: string;
  /** The last version of the source that was served. */
  readonly base: Version;
}

/** Limits the length of messages, because a repository may have thousands of points. */
export const maxListedPoints = 100;

/** If an earlier serial is already held, the new record keeps its start time and its interim version. */
export function buildHoldRecord(
  { session, serial }: Version,
  { of, removed, points, losses }: Removal,
  previous: HeldVersion | undefined,
  nowMs: number,
): HeldVersion {
  const since = previous?.since ?? new Date(nowMs).toISOString();
  const listedPoints = points.slice(0, maxListedPoints);
  return {
    session,
    serial,
    of,
    removed,
    points: listedPoints,
    losses,
    since,
    interim: previous?.interim,
  };
}

/** @returns undefined if the JSON is not a hold record. @throws SyntaxError if it is not JSON. */
export function parseHoldRecord(text: string): HeldVersion | undefined {
  const record: Partial<HeldVersion> = JSON.parse(text) ?? {};
  const { session, serial, of, removed, points, losses } = record;
  if (typeof session !== 'string' || !isCount(serial) || !isCount(of) || !isCount(removed)) {
    return undefined;
  }
  if (!Array.isArray(points) || !points.every((point) => typeof point === 'string')) {
    return undefined;
  }
  const hasValidLosses = Array.isArray(losses) && losses.every(isLoss);
  const since = isTime(record.since) ? record.since : undefined;
  const validFields = {
    session,
    serial,
    of,
    removed,
    points,
    losses: hasValidLosses ? losses : undefined,
    since,
    maxServedSerial: isCount(record.maxServedSerial) ? record.maxServedSerial : undefined,
    interim: isInterim(record.interim) ? record.interim : undefined,
  };
  const { expiresAt, endsAt } = record;
  return isTime(expiresAt) && isTime(endsAt) ? { ...validFields, expiresAt, endsAt } : validFields;
}

const isTime = (value: unknown): value is string =>
  typeof value === 'string' && !Number.isNaN(Date.parse(value));

const isInterim = (value: Partial<Interim> | undefined): value is Interim =>
  typeof value?.session === 'string' &&
  isTime(value.at) &&
  typeof value.base?.session === 'string' &&
  isCount(value.base.serial);

const isLoss = (value: Partial<Loss> | null): value is Loss =>
  typeof value?.what === 'string' && isCount(value.lost) && isCount(value.of);

const isCount = (value: unknown): value is number =>
  Number.isSafeInteger(value) && Number(value) >= 0;
