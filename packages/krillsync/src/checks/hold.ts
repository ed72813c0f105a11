import { existsSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../durable.ts';
import type { Version } from '../rrdp/rrdp-root.ts';
import type { Setup } from '../setup.ts';

/** The limits from which an update is held. */
export interface RemovalRule {
  /** It is held if relying parties lose more than this share. */
  readonly percent: number;
  /** It is never held for fewer losses than this. */
  readonly least: number;
  /** A hold ends this many seconds before the first served manifest expires. Undefined: never. */
  readonly marginSeconds?: number | undefined;
  /** CAs whose manifests expire within the margin are published, and the others stay held. */
  readonly passesRenewals?: boolean | undefined;
}

export interface Removal {
  readonly of: number;
  /** How many of their names disappear. Their content may still exist under other names. */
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
  readonly of: number;
}

/** The size of the removal: by losses if they are known, else by names. */
function extentOf({ of, removed, losses }: Removal): Omit<Loss, 'what'> {
  if (!losses) return { lost: removed, of };
  const sum = (pick: (loss: Loss) => number) => losses.reduce((all, loss) => all + pick(loss), 0);
  return { lost: sum(({ lost }) => lost), of: sum((loss) => loss.of) };
}

export function isShare(removal: Removal, { percent, least }: RemovalRule): boolean {
  const { lost, of } = extentOf(removal);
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

const heldIn = (stateDir: string): string => join(stateDir, 'held.json');
const acceptedIn = (stateDir: string): string => join(stateDir, 'accepted.json');
/** Limits the length of messages, because a repository may have thousands of points. */
const pointsMaxCount = 100;

function readNote(path: string): HeldVersion | undefined {
  try {
    return parseNote(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

/** @returns undefined if the text is not a note. @throws SyntaxError if it is not JSON. */
export function parseNote(text: string): HeldVersion | undefined {
  const note: Partial<HeldVersion> = JSON.parse(text) ?? {};
  const { session, serial, of, removed, points, losses } = note;
  if (typeof session !== 'string' || !isCount(serial) || !isCount(of) || !isCount(removed)) {
    return undefined;
  }
  if (!Array.isArray(points) || !points.every((point) => typeof point === 'string')) {
    return undefined;
  }
  const isKnown = Array.isArray(losses) && losses.every(isLoss);
  const since = isTime(note.since) ? note.since : undefined;
  const known = {
    session,
    serial,
    of,
    removed,
    points,
    losses: isKnown ? losses : undefined,
    since,
    interim: isInterim(note.interim) ? note.interim : undefined,
  };
  const { expiresAt, endsAt } = note;
  return isTime(expiresAt) && isTime(endsAt) ? { ...known, expiresAt, endsAt } : known;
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

const writeNote = (path: string, note: HeldVersion): void =>
  replaceFile(path, `${JSON.stringify(note)}\n`);

type Versions = readonly [Version, Version];

/** The note for a held version. It continues the hold that an earlier serial began. */
export function noteOf(
  { session, serial }: Version,
  { of, removed, points, losses }: Removal,
  before: HeldVersion | undefined,
  nowMs: number,
): HeldVersion {
  const since = before?.since ?? new Date(nowMs).toISOString();
  const listed = points.slice(0, pointsMaxCount);
  return { session, serial, of, removed, points: listed, losses, since, interim: before?.interim };
}

export const readHeld = (stateDir: string) => readNote(heldIn(stateDir));
export const writeHeld = (stateDir: string, note: HeldVersion) => writeNote(heldIn(stateDir), note);

/**
 * A node that follows its peers holds nothing, so it has no note for `accept`. It parks that of its
 * peer, and resumes the hold from it. Without the base of an interim session, an old acceptance
 * would count again.
 */
const parkedIn = (stateDir: string): string => join(stateDir, 'parked-hold.json');

function moveNote(from: string, to: string): void {
  if (existsSync(from)) renameSync(from, to);
}

export const parkHold = (stateDir: string) => moveNote(heldIn(stateDir), parkedIn(stateDir));
export const resumeHold = (stateDir: string) => moveNote(parkedIn(stateDir), heldIn(stateDir));
export const readParkedHold = (stateDir: string) => readNote(parkedIn(stateDir));

export function writeParkedHold(stateDir: string, note: HeldVersion | undefined): void {
  if (note) writeNote(parkedIn(stateDir), note);
  else rmSync(parkedIn(stateDir), { force: true });
}

export const isOver = ({ endsAt }: Pick<HeldVersion, 'endsAt'>, { now }: Setup): boolean =>
  endsAt !== undefined && Date.parse(endsAt) <= now();

export const isLarge = (removal: Removal, rule: RemovalRule): boolean =>
  (removal.points.length > 0 && removal.removed > 0) || isShare(removal, rule);

export function mayPass(
  { stateDir, barrier }: Setup,
  rule: RemovalRule,
  [served, offered]: Versions,
  removal: Removal,
): boolean {
  if (!isLarge(removal, rule)) return true;
  // An interim version must not make an acceptance count again that was used up before it.
  const versions = [readHeld(stateDir)?.interim?.base ?? served, offered] as const;
  const given = [readNote(acceptedIn(stateDir)), barrier.accepted?.()];
  return given.some((note) => note !== undefined && covers(note, rule, versions, removal));
}

/**
 * Whether the last attempted update is this one, was held, and would be held again.
 *
 * @returns the reason; undefined if it was not held or not attempted.
 */
export function whyHeld(setup: Setup, versions: Versions): string | undefined {
  const { maxRemoval: rule, stateDir } = setup;
  const [, { session, serial }] = versions;
  const note = readNote(heldIn(stateDir));
  if (!rule || note?.session !== session || note.serial !== serial) return undefined;
  const passes = mayPass(setup, rule, versions, note) || isOver(note, setup);
  return passes ? undefined : describeHeld(note, rule);
}

function covers(
  note: HeldVersion,
  { least }: RemovalRule,
  [served, offered]: Versions,
  removal: Removal,
): boolean {
  if (note.session !== offered.session || note.serial > offered.serial) return false;
  // An acceptance counts once: after clients get the version, the next one may be held again.
  if (served.session === note.session && served.serial >= note.serial) return false;
  // A note without losses counts names.
  const { lost } = extentOf(note.losses ? removal : { ...removal, losses: undefined });
  const isMore = lost >= extentOf(note).lost + least;
  const listed = removal.points.slice(0, pointsMaxCount);
  return !isMore && listed.every((point) => note.points.includes(point));
}

export function describeHeld(note: HeldVersion, rule: RemovalRule): string {
  const { session, serial, of, removed, points } = note;
  const share = isShare(note, rule) ? ` (more than ${rule.percent} %)` : '';
  const [point] = points;
  const others = points.length > 1 ? ` and ${points.length - 1} more` : '';
  const whole = point === undefined ? '' : `, all of ${point}${others}`;
  const losses = note.losses?.filter(({ lost }) => lost > 0) ?? [];
  const kinds = losses.map((loss) => `${loss.lost} of ${loss.of} ${loss.what}`).join(', ');
  const lost = kinds === '' ? '' : `; relying parties would lose ${kinds}`;
  return `session ${session} serial ${serial} would remove ${removed} of ${of} objects${share}${whole}${lost}`;
}

/** @returns the accepted version, or undefined if none is held. */
export function accept(stateDir: string): Version | undefined {
  const held = readNote(heldIn(stateDir));
  if (!held) return undefined;
  writeNote(acceptedIn(stateDir), held);
  rmSync(heldIn(stateDir), { force: true });
  return { session: held.session, serial: held.serial };
}

/** Removes the notes once clients get the offered version. */
export function clearHeld(stateDir: string): void {
  for (const path of [heldIn(stateDir), acceptedIn(stateDir)]) rmSync(path, { force: true });
}

export const isHeld = (stateDir: string): boolean => readNote(heldIn(stateDir)) !== undefined;

/** A value that changes when a version is accepted for this node. */
export const acceptedStamp = (stateDir: string): number =>
  statSync(acceptedIn(stateDir), { throwIfNoEntry: false })?.mtimeMs ?? 0;
