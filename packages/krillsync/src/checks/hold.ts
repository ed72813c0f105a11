/**
 * The rules and the stored state of a hold. A large removal of RPKI objects may be an accident. So
 * krillsync holds such an update: it keeps serving the old version until the update is accepted or
 * the hold expires.
 * - The served version is what clients get now. The offered version is the source's newest.
 * - A point is a publication point: the directory of one CA.
 * - An interim version may be served during a hold, in an RRDP session of its own. It has the old
 *   objects, but takes the update of each CA that cannot wait. Such an update renews a manifest
 *   that is about to expire, or removes an object that makes validators refuse the whole snapshot.
 * - The hold record (held.json) describes the held version. An acceptance is a copy of it: in
 *   accepted.json for this node, or in the barrier directory that all nodes share.
 *
 * Invariant: an acceptance is used once, and does not cover a much larger removal than it
 * describes.
 */

import { existsSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../durable.ts';
import type { Version } from '../rrdp/rrdp-root.ts';
import type { Setup } from '../setup.ts';

/** The limits from which an update is held. `percent` does not apply to the loss of a whole CA. */
export interface RemovalRule {
  /** It is held if relying parties lose more than this share. */
  readonly percent: number;
  /** `percent` applies from this many losses on. A lost CA needs this many objects or payloads. */
  readonly least: number;
  /** A hold ends this many seconds before the first served manifest expires. Undefined: never. */
  readonly marginSeconds?: number | undefined;
  /** CAs whose manifests expire within the margin are published, and the others stay held. */
  readonly passesRenewals?: boolean | undefined;
}

export interface Removal {
  /** The number of served objects. */
  readonly of: number;
  /** How many of their URIs disappear. Their content may still exist under other URIs. */
  readonly removed: number;
  /** Publication points (URI) that lose all their objects, i.e. a whole CA's. */
  readonly points: readonly string[];
  /** Undefined if only names were compared, e.g. because few of them disappear. */
  readonly losses?: readonly Loss[] | undefined;
}

/** Content that relying parties no longer find under any name. */
export interface Loss {
  /** For messages, e.g. "ROA payloads". */
  readonly what: string;
  readonly lost: number;
  /** How many of this kind are served. */
  readonly of: number;
}

/** The size of the removal: by losses if they are known, else by names. */
function measureRemoval({ of, removed, losses }: Removal): Omit<Loss, 'what'> {
  if (!losses) return { lost: removed, of };
  const sum = (pick: (loss: Loss) => number) =>
    losses.reduce((total, loss) => total + pick(loss), 0);
  return { lost: sum(({ lost }) => lost), of: sum((loss) => loss.of) };
}

export function exceedsShare(removal: Removal, { percent, least }: RemovalRule): boolean {
  const { lost, of } = measureRemoval(removal);
  return lost >= least && lost * 100 > of * percent;
}

export interface HeldVersion extends Version, Removal {
  /** When the hold began, also if it was for an earlier serial. ISO 8601. */
  readonly since?: string | undefined;
  /** When the first served manifest expires, and when the hold ends by itself. ISO 8601. */
  readonly expiresAt?: string | undefined;
  readonly endsAt?: string | undefined;
  readonly interim?: Interim | undefined;
}

/** The last interim version of a hold, and when it was made. */
interface Interim {
  readonly session: string;
  readonly at: string;
  /** The last version of the source that was served. */
  readonly base: Version;
}

const heldPath = (stateDir: string): string => join(stateDir, 'held.json');
const acceptedPath = (stateDir: string): string => join(stateDir, 'accepted.json');
/** Limits the length of messages, because a repository may have thousands of points. */
const maxListedPoints = 100;

function readHoldRecord(path: string): HeldVersion | undefined {
  try {
    return parseHoldRecord(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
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

const writeHoldRecord = (path: string, record: HeldVersion): void =>
  replaceFile(path, `${JSON.stringify(record)}\n`);

type Versions = readonly [served: Version, offered: Version];

/**
 * If an earlier serial is already held, the new record keeps its start time and its interim
 * version.
 */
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

export const readHeld = (stateDir: string) => readHoldRecord(heldPath(stateDir));
export const writeHeld = (stateDir: string, record: HeldVersion) =>
  writeHoldRecord(heldPath(stateDir), record);

/**
 * Where the hold record is kept while this node copies from a peer instead of its own source:
 * 1. `parkHold` moves held.json here, because such a node holds nothing that could be accepted.
 * 2. `writeParkedHold` replaces it with the record of the peer whose version is copied.
 * 3. `resumeHold` moves it back, when the node returns to its source.
 *
 * The record is kept because `mayPublish` needs its `interim.base` to recognise a used acceptance.
 */
const parkedPath = (stateDir: string): string => join(stateDir, 'parked-hold.json');

function moveIfPresent(from: string, to: string): void {
  if (existsSync(from)) renameSync(from, to);
}

export const parkHold = (stateDir: string) =>
  moveIfPresent(heldPath(stateDir), parkedPath(stateDir));
export const resumeHold = (stateDir: string) =>
  moveIfPresent(parkedPath(stateDir), heldPath(stateDir));
export const readParkedHold = (stateDir: string) => readHoldRecord(parkedPath(stateDir));

export function writeParkedHold(stateDir: string, record: HeldVersion | undefined): void {
  if (record) writeHoldRecord(parkedPath(stateDir), record);
  else rmSync(parkedPath(stateDir), { force: true });
}

export const isHoldExpired = ({ endsAt }: Pick<HeldVersion, 'endsAt'>, { now }: Setup): boolean =>
  endsAt !== undefined && Date.parse(endsAt) <= now();

/** Whether a whole CA disappears, or too large a share of the repository. */
export const requiresHold = (removal: Removal, rule: RemovalRule): boolean =>
  (removal.points.length > 0 && removal.removed > 0) || exceedsShare(removal, rule);

export function mayPublish(
  { stateDir, barrier }: Setup,
  rule: RemovalRule,
  [served, offered]: Versions,
  removal: Removal,
): boolean {
  if (!requiresHold(removal, rule)) return true;
  // An interim version has a session of its own, which would hide that an acceptance is used up. So
  // compare with the last served version of the source.
  const versions = [readHeld(stateDir)?.interim?.base ?? served, offered] as const;
  const acceptances = [readHoldRecord(acceptedPath(stateDir)), barrier.accepted?.()];
  return acceptances.some(
    (acceptance) =>
      acceptance !== undefined && acceptanceCovers(acceptance, rule, versions, removal),
  );
}

/**
 * Whether the last attempted update is this one, was held, and would be held again.
 *
 * @returns the reason; undefined if it was not held or not attempted.
 */
export function whyHeld(setup: Setup, versions: Versions): string | undefined {
  const { maxRemoval: rule, stateDir } = setup;
  const [, { session, serial }] = versions;
  const record = readHoldRecord(heldPath(stateDir));
  const isOfferedVersionHeld = record?.session === session && record.serial === serial;
  if (!rule || !isOfferedVersionHeld) return undefined;
  const isReleased = mayPublish(setup, rule, versions, record) || isHoldExpired(record, setup);
  return isReleased ? undefined : describeHeld(record, rule);
}

/**
 * An acceptance also covers later serials, unless they remove another CA or lose much more. With
 * `least` at 10, an acceptance of 100 losses covers up to 109.
 */
function acceptanceCovers(
  acceptance: HeldVersion,
  { least }: RemovalRule,
  [served, offered]: Versions,
  removal: Removal,
): boolean {
  const hasReachedAccepted = ({ session, serial }: Version): boolean =>
    session === acceptance.session && serial >= acceptance.serial;
  // An acceptance counts once: after clients get the version, the next one may be held again.
  const isUsedUp = hasReachedAccepted(served);
  if (isUsedUp || !hasReachedAccepted(offered)) return false;
  // Compare like with like: an acceptance without losses has counted only URIs.
  const { lost } = measureRemoval(acceptance.losses ? removal : { ...removal, losses: undefined });
  const removesMuchMore = lost >= measureRemoval(acceptance).lost + least;
  const listedPoints = removal.points.slice(0, maxListedPoints);
  return !removesMuchMore && listedPoints.every((point) => acceptance.points.includes(point));
}

export function describeHeld(record: HeldVersion, rule: RemovalRule): string {
  const { session, serial, of, removed, points } = record;
  const shareText = exceedsShare(record, rule) ? ` (more than ${rule.percent} %)` : '';
  const [point] = points;
  const moreText = points.length > 1 ? ` and ${points.length - 1} more` : '';
  const pointsText = point === undefined ? '' : `, all of ${point}${moreText}`;
  const losses = record.losses?.filter(({ lost }) => lost > 0) ?? [];
  const kinds = losses.map((loss) => `${loss.lost} of ${loss.of} ${loss.what}`).join(', ');
  const lossText = kinds === '' ? '' : `; relying parties would lose ${kinds}`;
  return `session ${session} serial ${serial} would remove ${removed} of ${of} objects${shareText}${pointsText}${lossText}`;
}

/** @returns the accepted version, or undefined if none is held. */
export function accept(stateDir: string): Version | undefined {
  const held = readHoldRecord(heldPath(stateDir));
  if (!held) return undefined;
  writeHoldRecord(acceptedPath(stateDir), held);
  rmSync(heldPath(stateDir), { force: true });
  return { session: held.session, serial: held.serial };
}

/** Removes the hold record and the acceptance, once clients get the offered version. */
export function clearHeld(stateDir: string): void {
  for (const path of [heldPath(stateDir), acceptedPath(stateDir)]) rmSync(path, { force: true });
}

export const isHeld = (stateDir: string): boolean =>
  readHoldRecord(heldPath(stateDir)) !== undefined;

/** A value that changes when a version is accepted for this node. */
export const acceptedStamp = (stateDir: string): number =>
  statSync(acceptedPath(stateDir), { throwIfNoEntry: false })?.mtimeMs ?? 0;
