// Reads the heal state of this server's brick. A mark is a `trusted.afr` attribute that counts the changes
// that another brick has missed. A brick with such marks is ahead of the other one: it has a lead.

import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type BrickReport,
  type Ip,
  ipOfHost,
  isFresh,
  paths,
  rootOnly,
  volumeName,
} from '@krillmanager/core';
import { brickState, hostFiles, orWhenMissing, readText, runCommand } from '@krillmanager/host';
import { completeFileOf, gfidLinkOf, indexOf, metaDirOf } from './brick-layout.ts';
import { listDirtyDirectories, refusedFiles } from './failed-writes.ts';
import { dumpArgv } from './parse-getfattr.ts';
import { renewFullHeals } from './renew-full-heals.ts';
import { removeWithoutGfid } from './rewrite/remove-without-gfid.ts';

const brickDefinitions = `/var/lib/glusterd/vols/${volumeName}/bricks`;

/** The marks are read again after this time, because a file may get another mark without a change of the index. */
const cacheMs = 30_000;
const largeIndexSize = 1000;
/** Steady writes leave single marks. The self-heal daemon heals them every 10 s. */
const briefLead = { files: 5, ms: 30_000 };

/** This server's brick. It needs neither glusterd nor the mount. */
export function ownBrick(brick: string = paths.brick, definitions = brickDefinitions) {
  const completeFile = completeFileOf(brick);
  /** GlusterFS's index of the marked files. It has one name for each file's id (GFID). */
  const index = indexOf(brick, 'xattrop');
  let cache = { changedMs: Number.NaN, atMs: 0, isLong: false, aheadOf: [] as readonly Ip[] };
  /** When each marked file was first seen. Empty if they are too many for a brief lead. */
  let markedAtMs = new Map<string, number>();
  let pendingRead: Promise<readonly Ip[]> | null = null;

  const readMarks = async (): Promise<readonly Ip[]> => {
    const { mtimeMs: changedMs } = await stat(index);
    // A long index is read only when the cache expires: the heal of a new brick changes it all the time.
    if (
      (changedMs !== cache.changedMs && !cache.isLong) ||
      Math.abs(Date.now() - cache.atMs) > cacheMs
    ) {
      const gfids = (await readdir(index)).filter((name) => !name.startsWith('xattrop'));
      const ids = await markedBricks(gfids.map((gfid) => gfidLinkOf(brick, gfid)));
      const aheadOf = await nodesOf(ids, definitions);
      const fewGfids = aheadOf.length > 0 && gfids.length <= briefLead.files ? gfids : [];
      markedAtMs = new Map(fewGfids.map((gfid) => [gfid, markedAtMs.get(gfid) ?? Date.now()]));
      cache = {
        changedMs,
        atMs: Date.now(),
        isLong: gfids.length > largeIndexSize && aheadOf.length > 0,
        aheadOf,
      };
    }
    return cache.aheadOf;
  };
  const aheadOf = (): Promise<readonly Ip[]> => {
    pendingRead ??= readMarks().finally(() => {
      pendingRead = null;
    });
    return pendingRead;
  };

  const isLeadBrief = (): boolean =>
    markedAtMs.size > 0 && isFresh(Date.now() - Math.min(...markedAtMs.values()), briefLead.ms);

  return {
    /** Null if this server has no brick. */
    report: async (): Promise<BrickReport | null> => {
      if ((await brickState(brick)) !== 'used') return null;
      return {
        complete: (await stat(completeFile).catch(() => null)) !== null,
        aheadOf: await orWhenMissing([], aheadOf()).catch(() => null),
        ...(isLeadBrief() && { isLeadBrief: true }),
      };
    },
    /**
     * One brick alone may have a file: it was being made at a power cut, or a heal has left its former
     * name. GlusterFS counts it as unhealed, but gives it to the others only after a lookup.
     */
    lookUpUnhealed: async (): Promise<void> => {
      const files = (await lastUnhealedFiles(brick)).map((file) => join(paths.volume, file));
      // In another process, because the volume may hang. stat exits with 1 if a file is gone meanwhile.
      if (files.length > 0) await runCommand(['stat', '--', ...files], { accept: [1] });
    },
    renewFullHeals: (): Promise<void> => renewFullHeals(brick),
    removeWithoutGfid: (isPermitted: () => boolean): Promise<readonly string[]> =>
      removeWithoutGfid(brick, isPermitted),
    /**
     * A file may be in split-brain in a clean directory, too. If a brick returns between the creation
     * of a file and its rename, it renames its own older file of that name.
     */
    findSplitBrains: async (): Promise<readonly string[]> => {
      const suspects = await Promise.all([listDirtyDirectories(brick), lastUnhealedFiles(brick)]);
      return refusedFiles([...new Set(suspects.flat())]);
    },
    markComplete: (): Promise<void> => hostFiles().write(completeFile, '', rootOnly),
  };
}

/** While more files than this are unhealed, GlusterFS's own heal is still running. */
const maxFilesToLookUp = 200;

/** The files that this brick's indexes list, by their paths below the brick. None if they are many. */
export async function lastUnhealedFiles(brick: string): Promise<readonly string[]> {
  const indexes = [indexOf(brick, 'dirty'), indexOf(brick, 'xattrop')];
  const gfids = (await Promise.all(indexes.map((dir) => orWhenMissing([], readdir(dir))))).flat();
  if (gfids.length > maxFilesToLookUp) return [];
  const links = gfids.map((gfid) => gfidLinkOf(brick, gfid)).filter((link) => existsSync(link));
  if (links.length === 0) return [];
  const sameFileTests = links.flatMap((link) => ['-o', '-samefile', link]);
  const search = ['-path', metaDirOf(brick), '-prune', '-o', '(', '-false', ...sameFileTests, ')'];
  const { stdout } = await runCommand(['find', brick, ...search, '-printf', '%P\\0'], {
    accept: [1],
  });
  return stdout.split('\0').filter((path) => path !== '');
}

/** The ids of the bricks that lack changes of these files, by the marks on the files. */
export async function markedBricks(files: readonly string[]): Promise<ReadonlySet<string>> {
  if (files.length === 0) return new Set();
  // xargs exits with 123 if a file was healed and removed meanwhile.
  const { stdout } = await runCommand(['xargs', ...dumpArgv('^trusted\\.afr\\.')], {
    input: files.join('\n'),
    accept: [123],
  });
  // Takes "VOLUME-client-1" from "trusted.afr.VOLUME-client-1=0x…", unless all its counters are zero.
  return new Set(stdout.match(/(?<=^trusted\.afr\.)\S+-client-\d+(?==0x0*[1-9a-f])/gm));
}

/** A mark may be that of a brick that was removed. */
async function nodesOf(ids: ReadonlySet<string>, definitions: string): Promise<readonly Ip[]> {
  const bricks = ids.size === 0 ? [] : [...(await readBrickIds(definitions))];
  return bricks.flatMap(([ip, id]) => (ids.has(id) ? [ip] : [])).toSorted();
}

/** The nodes that have a brick, with its name in GlusterFS's marks. */
export async function readBrickIds(
  definitions = brickDefinitions,
): Promise<ReadonlyMap<Ip, string>> {
  const ids = new Map<Ip, string>();
  for (const name of await readdir(definitions)) {
    const text = await readText(join(definitions, name));
    const field = (key: string): string => new RegExp(`^${key}=(.*)$`, 'm').exec(text)?.[1] ?? '';
    const ip = ipOfHost(field('hostname'));
    if (ip !== null) ids.set(ip, field('brick-id'));
  }
  return ids;
}

export type OwnBrick = ReturnType<typeof ownBrick>;
