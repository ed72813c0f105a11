import { futimesSync, mkdirSync, rmdirSync, rmSync, utimesSync, writeSync } from 'node:fs';
import { objectTime } from '@krillmanager/rrdp/objects/object-time';
import { refuse, SourceError } from '@krillmanager/rrdp/source-error';
import { type RsyncUri, showUri } from '@krillmanager/rrdp/uri';
import { withFile } from '@krillmanager/rrdp/with-file';
import { hasCode, messageOf, unlessCode } from '../krillsync-error.ts';
import { directoriesFreeCount, directoriesMaxRatio } from '../limits.ts';

const clashCodes = ['EEXIST', 'ENOTDIR', 'EISDIR'];

/** Two objects have the same path, or the path of one is a directory of the other. */
export class PathTaken extends SourceError {}

export type TreeWriter = ReturnType<typeof treeWriter>;

/** Writes objects as files below `root`. It never overwrites a file, so it detects all clashes. */
export function treeWriter(root: string, includesHost: boolean) {
  const makeParents = parentMaker(root);
  let objects = 0;
  return {
    root,
    objects: () => objects,
    publish(uri: RsyncUri, content: Buffer): void {
      const path = treePath(uri, includesHost);
      try {
        makeParents(path);
        const time = objectTime(path, content);
        withFile(`${root}/${path}`, 'wx', (fd) => {
          for (let at = 0; at < content.length;) at += writeSync(fd, content, at);
          futimesSync(fd, time, time);
        });
      } catch (error) {
        const hint = includesHost ? '' : '; --rsync-include-host keeps modules apart';
        const clash = `has the place of another object, or of a directory that one needs${hint}`;
        const isClash = hasCode(error, clashCodes);
        if (isClash) throw new PathTaken(`URI ${showUri(uri.text)} ${clash}`);
        if (!(error instanceof SourceError)) throw error;
        throw refuse(`URI ${showUri(uri.text)} ${messageOf(error)}`);
      }
      objects += 1;
    },
    withdraw() {},
  };
}

export const treePath = ({ authority, module, path }: RsyncUri, includesHost: boolean): string =>
  includesHost ? `${authority}/${module}/${path}` : path;

/** RFC 9589 gives no time for directories. With a constant, rsync never has to update one. */
export const directoryTime = 0;
/** Enough for the largest real repositories. It protects the memory from a hostile source. */
const maxCachedDirectories = 100_000;

const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));

/**
 * Creates the parent directories of a tree's files, each only once.
 *
 * @returns a function for each file. It throws ENOTDIR or EEXIST if a file has the path of a
 * directory. It throws a SourceError if there are too many directories: each takes a disk block
 * and an inode here, but only a few bytes at the source.
 */
export function parentMaker(root: string): (path: string) => void {
  const knownDirectories = new Set(['']);
  /** How many directories were created here, and for how many files. */
  let [directoryCount, fileCount] = [0, 0];
  return (path) => {
    fileCount += 1;
    const directory = parentOf(path);
    if (knownDirectories.has(directory)) return;
    if (knownDirectories.size >= maxCachedDirectories) knownDirectories.clear();
    const fullPath = `${root}/${directory}`;
    const firstCreated = mkdirSync(fullPath, { recursive: true, mode: 0o755 });
    const neededCount =
      directoryCount + (firstCreated ? fullPath.slice(firstCreated.length).split('/').length : 0);
    if (firstCreated && neededCount > directoriesFreeCount + directoriesMaxRatio * fileCount) {
      // The tree may go on without this object.
      rmSync(firstCreated, { recursive: true, force: true });
      throw refuse(`needs too many directories: ${neededCount} for ${fileCount} objects`);
    }
    directoryCount = neededCount;
    knownDirectories.add('');
    for (let at = directory; !knownDirectories.has(at); at = parentOf(at)) knownDirectories.add(at);
  };
}

/** The directories above changed files. */
export function touchedDirectories(root: string) {
  const paths = new Set(['']);
  return {
    count: () => paths.size,
    /** Adds all parents of a file, because a new file may have needed new ones. */
    touchAbove(path: string): void {
      for (let at = parentOf(path); !paths.has(at); at = parentOf(at)) paths.add(at);
    },
    /** Removes empty directories and sets the time of the others. */
    finish(): void {
      const childrenFirst = [...paths].toSorted((a, b) => b.length - a.length);
      for (const path of childrenFirst) {
        const directory = `${root}/${path}`;
        if (path !== '' && removeIfEmpty(directory)) continue;
        utimesSync(directory, directoryTime, directoryTime);
      }
    },
  };
}

const removeIfEmpty = (directory: string): boolean =>
  unlessCode(['ENOTEMPTY'], () => {
    unlessCode(['ENOENT', 'ENOTDIR'], () => rmdirSync(directory));
    return true;
  }) ?? false;
