import { createHmac } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir, readFile, stat, statfs } from 'node:fs/promises';
import { hostname, networkInterfaces, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import {
  type DiskFacts,
  type HostNames,
  type Ip,
  type NodeFacts,
  parseIp,
  paths,
} from '@krillmanager/core';
import { errorCode, orWhenMissing } from '../files/read-text.ts';
import { serviceAddresses } from '../network/service-addresses.ts';
import { inspectPaths } from './inspect-paths.ts';
import { ownIpv4Routes } from './net-tables.ts';

interface LocalFactsOptions {
  readonly names: HostNames;
  /** The directory of the brick; the usual one if absent. */
  readonly brick?: string;
  /** The directory of all other data; the usual one if absent. */
  readonly state?: string;
}

/** The operating system's facts. The others come from Docker, GlusterFS and the agent. */
export async function collectLocalFacts(options: LocalFactsOptions) {
  const { names, brick = paths.brick, state = paths.state } = options;
  const machineId = await hashedMachineId();
  const stateOfBrick = await brickState(brick);
  const pathProblems = await inspectPaths({ hasBrick: stateOfBrick === 'used' });
  return {
    hostname: hostname(),
    addresses: ownAddresses(),
    ...(machineId !== undefined && { machineId }),
    clockMs: Date.now(),
    brick: stateOfBrick,
    ...(hasSeed(brick) && { hasSeed: true as const }),
    disks: await diskFacts([state, brick, paths.releases]),
    ...(pathProblems.length > 0 && { pathProblems }),
    memoryBytes: totalmem(),
    named: await names.named(),
    routes: await ownIpv4Routes(),
  };
}

/** Addresses of this machine that others can use: no loopback, link-local or service address. */
export function ownAddresses(): readonly Ip[] {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const usable = all.filter(({ address, internal }) => !internal && !isLinkLocal(address));
  const ips = new Set(usable.map(({ address }) => parseIp(address)));
  for (const ip of serviceAddresses()) ips.delete(ip);
  return [...ips];
}

/** RFC 3927 and RFC 4291, 2.5.6: fe80::/10. */
const isLinkLocal = (address: string): boolean => /^(169\.254\.|fe[89ab][0-9a-f]:)/i.test(address);

/**
 * A hash that is equal on two servers with the same machine ID. The ID itself must not leave the
 * server, so machine-id(5) recommends such a hash.
 * @returns undefined if the server has no ID, e.g. before its first boot
 */
export async function hashedMachineId(file = '/etc/machine-id'): Promise<string | undefined> {
  const id = (await orWhenMissing('', readFile(file, 'utf8'))).trim();
  if (!/^[0-9a-f]{32}$/.test(id)) return undefined;
  return createHmac('sha256', 'krillmanager').update(id).digest('hex');
}

export interface DiskRoom extends DiskFacts {
  readonly freeInodes: number;
  /** 0 if the file system has no fixed number. */
  readonly totalInodes: number;
}

/** The file systems of these directories, each once, under the first of its directories. */
export async function diskFacts(directories: readonly string[]): Promise<readonly DiskRoom[]> {
  const entries = await Promise.all(
    directories.map(async (path) => ({ path, ...(await freeSpaceAt(path)) })),
  );
  const distinct = entries.filter(({ dev }, at) => entries.findIndex((o) => o.dev === dev) === at);
  return distinct.map(({ dev: _, ...disk }) => disk);
}

/** The free space at the nearest readable directory. This one may be missing or broken. */
async function freeSpaceAt(
  path: string,
): Promise<Omit<DiskRoom, 'path'> & { readonly dev: number }> {
  try {
    // One after the other, so that a hanging disk blocks only one of the few file threads.
    const { dev } = await stat(path);
    const { bavail, blocks, bsize, ffree, files } = await statfs(path);
    const bytes = { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
    return { dev, ...bytes, freeInodes: ffree, totalInodes: files };
  } catch (error) {
    if (path === '/') throw error;
    return await freeSpaceAt(dirname(path));
  }
}

/** GlusterFS keeps its own records of a brick in this directory. */
const metaDir = '.glusterfs';
/** A marker file in `metaDir`, while a new brick is pre-filled (seeded), and for some minutes afterwards. */
export const seedMark = 'krillmanager-seed';
/** Every new file system has this directory, so it is not data. */
const ignoredNames = new Set(['lost+found']);

/** A seed is a copy that pre-fills a new brick. It counts as data only once the brick's process has made `indices`. */
const hasSeed = (brick: string): boolean =>
  existsSync(join(brick, metaDir, seedMark)) && !existsSync(join(brick, metaDir, 'indices'));

export async function brickState(path: string): Promise<NodeFacts['brick']> {
  try {
    const names = (await readdir(path)).filter((name) => !ignoredNames.has(name));
    const data = names.filter((name) => name !== metaDir);
    if (names.length === 0) return 'empty';
    if (hasSeed(path)) return 'empty';
    // A refused brick, or one of an interrupted run, contains only the records.
    if (data.length === 0) return (await hasFileRecords(join(path, metaDir))) ? 'used' : 'empty';
    // Data beside GlusterFS's records is a brick. Without them, it belongs to somebody else.
    return data.length < names.length ? 'used' : 'foreign';
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return 'absent';
    return errorCode(error) === 'ENOTDIR' ? 'foreign' : 'broken';
  }
}

/**
 * Whether there are records of files that were deleted. GlusterFS then refuses new files with the same
 * names, and the brick never becomes complete. The records are at `ab/cd/abcd…`. The first directories
 * always exist, and so does `00/00`, for the volume's root.
 */
async function hasFileRecords(records: string): Promise<boolean> {
  const entries = await readdir(records);
  for (const first of entries.filter((name) => /^[0-9a-f]{2}$/.test(name))) {
    const second = await readdir(join(records, first));
    if (second.some((name) => `${first}/${name}` !== '00/00')) return true;
  }
  return false;
}
