// Paths inside a GlusterFS brick. Each file and directory has an id, its GFID, and a link under that id
// in `.glusterfs`.
import { basename, join } from 'node:path';

/** GlusterFS does not replicate this directory, and it is lost with the brick. */
export const metaDirOf = (brick: string): string => join(brick, '.glusterfs');

/** The hard link that each file has under its GFID. */
export const gfidLinkOf = (brick: string, gfid: string): string =>
  join(metaDirOf(brick), gfid.slice(0, 2), gfid.slice(2, 4), gfid);

/** The GFID link of a directory is a symbolic link, which leads through the GFID link of its parent. */
export const directoryLinkTarget = (parentGfid: string, path: string): string =>
  join('../..', parentGfid.slice(0, 2), parentGfid.slice(2, 4), parentGfid, basename(path));

/**
 * tar's options to keep GFIDs, layouts and times. `trusted.afr` says what other bricks lack, so it must
 * not be copied to another brick.
 */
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

/** This empty file exists once the brick's first heal has finished. */
export const completeFileOf = (brick: string): string =>
  join(metaDirOf(brick), 'krillmanager-complete');
