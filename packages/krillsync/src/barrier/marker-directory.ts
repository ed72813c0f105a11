import { readdirSync, readSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isSession, type Version } from '@krillmanager/rrdp/rrdp-root';
import { noLinkNoWait, withFile } from '@krillmanager/rrdp/with-file';
import { type HeldVersion, parseHoldRecord } from '../checks/hold-record.ts';
import { unlessCode } from '../krillsync-error.ts';
import { markerStaleMs } from '../limits.ts';

/** Shows the other nodes which version this node is ready to serve. */
export interface Marker {
  readonly name: string;
  /** The version whose files are all in place here. Null before the first one. */
  readonly staged: Version | null;
  /** Seconds since 1970: the time that the notification of that version gets on this node. */
  readonly time: number;
  /** Changes with each write. Its value has no meaning. */
  readonly counter: number;
  /** The node has a list of the live nodes, so it needs no beats: changes of the counter that only show liveness. */
  readonly needsNoBeats?: true;
}

const namePattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/;
const countPattern = /^[0-9]{1,15}$/;

export const isMarkerName = (name: string): boolean => namePattern.test(name);

/**
 * A marker is an empty file. Its name contains everything: `name~counter~time~session~serial`. A network file system
 * may cache a file's content or attributes, but not the list of a directory (docs/adr/0022). A rename also changes all
 * values at once. A zero before the counter means `needsNoBeats`.
 */
export const markerFile = ({ name, staged, time, counter, needsNoBeats }: Marker): string =>
  [
    name,
    needsNoBeats ? `0${counter}` : counter,
    ...(staged ? [time, staged.session, staged.serial] : []),
  ].join('~');

/** @returns undefined if the file is not a marker. */
export function parseMarkerFile(file: string): Marker | undefined {
  const [name = '', counter = '', ...version] = file.split('~');
  if (!isMarkerName(name) || !countPattern.test(counter)) return undefined;
  const seen = {
    name,
    counter: Number(counter),
    ...(/^0./.test(counter) && { needsNoBeats: true as const }),
  };
  if (version.length === 0) return { ...seen, staged: null, time: 0 };
  const [time = '', session = '', serial = '', ...rest] = version;
  if (rest.length > 0 || !isSession(session)) return undefined;
  if (!countPattern.test(time) || !countPattern.test(serial)) return undefined;
  return { ...seen, staged: { session, serial: Number(serial) }, time: Number(time) };
}

/** This file lets all nodes publish a version that they hold back because it removes too much. */
const acceptedFile = 'accepted.json';
const acceptedMaxBytes = 64 * 1024;

/** An empty file `awaited~session~serial` says that an operator waits for this version. */
function parseAwaited(file: string): Version | undefined {
  const [name, session = '', serial = ''] = file.split('~');
  const isAwaited = name === 'awaited' && isSession(session) && countPattern.test(serial);
  return isAwaited ? { session, serial: Number(serial) } : undefined;
}

export interface Scan {
  readonly markers: readonly Marker[];
  /** The nodes that are alive by the peer list. */
  readonly listed?: readonly string[] | undefined;
  readonly accepted?: HeldVersion;
  readonly awaited?: Version;
  /** Our name, if another server also uses it. */
  readonly sharedName?: string;
}

/**
 * When GlusterFS heals a directory, a file may get its earlier names back. Each name takes an extended
 * attribute. On ext4, about 30 of them leave no room for the heal's own attributes, and the heal never ends.
 */
const maxNamesPerFile = 10;

/** What follows the counter in a marker's name. */
const versionIn = (file: string): string => file.split('~').slice(2).join('~');

/** The shared directory as one node sees it. Times are in ms, by a monotonic clock of this node. */
export class MarkerDirectory {
  readonly #dir: string;
  /** Our marker's file. */
  #ownFile: string | undefined;
  #hasOwn = false;
  /** How many names that file has had. The count of an earlier process is unknown, so it starts at the limit. */
  #nameCount = maxNamesPerFile;
  readonly #nameConflicts = new NameConflictWatch();
  readonly #seenAt = new Map<string, number>();

  constructor(dir: string) {
    this.#dir = dir;
  }

  /** The file is not synced to disk, because it is written again if it is missing. */
  write(marker: Marker): void {
    const file = markerFile(marker);
    this.#ownFile ??= this.#adopt(marker.name);
    const formerFile = this.#ownFile;
    if (formerFile === undefined) this.#create(file);
    else if (!this.#renew(formerFile, file) && !this.#rename(formerFile, file)) this.#create(file);
    this.#ownFile = file;
    this.#hasOwn = true;
    this.#nameCount += 1;
  }

  /**
   * Returns one marker per node. A marker that has not changed for an hour is removed. After an
   * absence, GlusterFS may show a host old names again. So of two markers of one node, the one that
   * appeared last counts.
   * @param listed live nodes, whose markers stay however old they are
   */
  read(now: number, listed: readonly string[] = []): Scan {
    const files = readdirSync(this.#dir);
    this.#recordFiles(files, now);
    this.#hasOwn = files.includes(this.#ownFile ?? '');
    const accepted = files.includes(acceptedFile) ? this.#readAccepted() : undefined;
    const [awaited] = files.flatMap((file) => parseAwaited(file) ?? []);
    const markers = new Map<string, Marker>();
    const ownMarker = parseMarkerFile(this.#ownFile ?? '');
    const allMarkers = files.flatMap((file) => parseMarkerFile(file) ?? []);
    const isShared = ownMarker !== undefined && this.#nameConflicts.isThere(ownMarker, allMarkers);
    for (const [file] of [...this.#seenAt].sort(([, one], [, other]) => one - other)) {
      const marker = parseMarkerFile(file);
      if (marker) markers.set(marker.name, marker);
    }
    const keptFiles = [
      this.#ownFile,
      ...listed.flatMap((name) => markers.get(name) ?? []).map(markerFile),
    ];
    for (const [file, at] of this.#seenAt) {
      if (now - at > markerStaleMs && parseMarkerFile(file) && !keptFiles.includes(file))
        this.#remove(file);
    }
    return {
      markers: [...markers.values()],
      ...(accepted ? { accepted } : {}),
      ...(awaited ? { awaited } : {}),
      ...(isShared ? { sharedName: ownMarker.name } : {}),
    };
  }

  /** False if a `read` since the last `write` did not find our marker. */
  hasOwn(): boolean {
    return this.#hasOwn;
  }

  /** Undefined also while the file is being replaced. The next check then finds it. */
  #readAccepted(): HeldVersion | undefined {
    try {
      const buffer = Buffer.alloc(acceptedMaxBytes);
      const path = join(this.#dir, acceptedFile);
      const size = withFile(path, noLinkNoWait, (fd) => readSync(fd, buffer));
      return parseHoldRecord(buffer.toString('utf8', 0, size));
    } catch {
      return undefined;
    }
  }

  /** Takes over one marker of our earlier process and removes the others. */
  #adopt(name: string): string | undefined {
    const [first, ...others] = readdirSync(this.#dir).filter(
      (file) => parseMarkerFile(file)?.name === name,
    );
    for (const file of others) this.#remove(file);
    return first;
  }

  #create(file: string): void {
    writeFileSync(join(this.#dir, file), '');
    this.#nameCount = 0;
  }

  /** Replaces the marker's file by a new one, if a rename is not advisable. @returns whether it has done so */
  #renew(from: string, to: string): boolean {
    // Beats come every second, and GlusterFS's client leaks memory at each rename while a brick is down.
    const isBeat = versionIn(from) === versionIn(to);
    if ((this.#nameCount < maxNamesPerFile && !isBeat) || from === to) return false;
    // A full disk may still allow a rename.
    unlessCode(['ENOSPC'], () => this.#create(to));
    // `#create` resets the count, so a count above zero means that it has failed.
    if (this.#nameCount > 0) return false;
    this.#remove(from);
    return true;
  }

  /** @returns whether the file existed. Another node removes it if it considers us dead. */
  #rename(from: string, to: string): boolean {
    const isThere = unlessCode(['ENOENT'], () => {
      renameSync(join(this.#dir, from), join(this.#dir, to));
      return true;
    });
    return isThere === true;
  }

  #remove(file: string): void {
    rmSync(join(this.#dir, file), { force: true });
  }

  #recordFiles(files: readonly string[], now: number): void {
    const currentFiles = new Set(files);
    for (const file of this.#seenAt.keys()) if (!currentFiles.has(file)) this.#seenAt.delete(file);
    for (const file of files) if (!this.#seenAt.has(file)) this.#seenAt.set(file, now);
  }
}

/**
 * A killed process may leave one file, and a network file system may show another old one again. So
 * fewer changes prove nothing.
 */
const minChanges = 3;

/**
 * Detects another server with our name, e.g. after a copy of the state directory. Its marker
 * changes, and its counter has values that ours never had.
 */
class NameConflictWatch {
  #first: Marker | undefined;
  #highest = -1;
  #changes = 0;

  /** @param allMarkers every marker in the directory, even several of one name. */
  isThere(ownMarker: Marker, allMarkers: readonly Marker[]): boolean {
    if (this.#first?.name !== ownMarker.name) {
      [this.#first, this.#highest, this.#changes] = [ownMarker, -1, 0];
    }
    const { counter: first } = this.#first;
    const foreignCounters = allMarkers
      .filter(
        ({ name, counter }) =>
          name === ownMarker.name && !(first <= counter && counter <= ownMarker.counter),
      )
      .map(({ counter }) => counter);
    const highest = Math.max(-1, ...foreignCounters);
    if (highest > this.#highest) this.#changes += 1;
    this.#highest = Math.max(highest, this.#highest);
    return this.#changes >= minChanges;
  }
}
