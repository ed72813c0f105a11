import { basename, join } from 'node:path';

/** GlusterFS does not replicate this directory, and it goes with the brick. */
export const metaDirOf = (brick: string): string => join(brick, '.glusterfs');

/** The second name of each file, by its id. */
export const gfidLinkOf = (brick: string, gfid: string): string =>
  join(metaDirOf(brick), gfid.slice(0, 2), gfid.slice(2, 4), gfid);

/** The second name of a directory is a symbolic link, which leads through that of its parent. */
export const directoryLinkTarget = (parentGfid: string, path: string): string =>
  join('../..', parentGfid.slice(0, 2), parentGfid.slice(2, 4), parentGfid, basename(path));

/** Ids, layouts and times. `trusted.afr` says what other bricks lack, and is each brick's own. */
export const tarAttributes = [
  '--xattrs',
  '--xattrs-include=trusted.g*',
  '--numeric-owner',
] as const;

/** Lists ids: of files with an open write, of those that another brick lacks, or of changed directories. */
export const indexOf = (brick: string, name: 'dirty' | 'xattrop' | 'entry-changes'): string =>
  join(metaDirOf(brick), 'indices', name);

/** @param hex as getfattr prints an id */
export const uuidOf = (hex: string): string =>
  hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');

/** Keeps the files that a repair has replaced. */
export const damagedDirOf = (brick: string): string =>
  join(metaDirOf(brick), 'krillmanager-damaged');

/** On the brick's own disk, which may be reverted without the rest of the server. */
export const stampsFileOf = (brick: string): string =>
  join(metaDirOf(brick), 'krillmanager-stamps.json');
