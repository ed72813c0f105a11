import { cp, lstat, mkdir, readdir, realpath, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { onVolume, parseStored, UserError } from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import { type BackupList, backupList, sha256, volumePart } from './backup-list.ts';
import { findDamage } from './find-damage.ts';
import { runTar } from './run-tar.ts';

/** Data of a Krill, unpacked on this server's disk. */
export interface OpenedBackup {
  /** Krill's data directory. */
  readonly data: string;
  /** The directory with a test bed's trust anchor, if the backup has one. */
  readonly trustAnchor: string;
  /** When it was made, milliseconds since the epoch; for plain data, its last change. */
  readonly madeAtMs: number;
  /** The version of the Krill that wrote the data; null if it is not recorded. */
  readonly krillVersion: string | null;
}

/**
 * Unpacks an archive of `krillmanager backup`, or the data directory of a plain Krill, or an archive
 * of it.
 * @param work an empty directory
 * @throws UserError if it is damaged, or something else
 */
export async function openBackup(file: string, work: string): Promise<OpenedBackup> {
  const found = await orWhenMissing(null, stat(file));
  if (found === null) throw new UserError(`there is no file ${file}`);
  const content = join(work, 'content');
  await mkdir(content);
  const copy = join(content, 'data');
  if (found.isDirectory()) await copyFiles(await realpath(file), copy);
  else await unpack(file, content);
  const list = parseStored<BackupList>(
    await orWhenMissing(null, readText(join(content, backupList))),
    `${backupList} in ${file}`,
    'take another backup',
  );
  if (list !== null) await verify(file, content, list);
  const data =
    list === null ? await findData(content) : join(content, volumePart, onVolume.krillData);
  if (data === null) {
    throw new UserError(`${file} contains no data of a Krill`, {
      hint: 'name an archive of "krillmanager backup", or the data directory of a Krill or a tar archive of it',
    });
  }
  await refuseLinks(file, data);
  const damage = await findDamage(data);
  if (damage !== null) {
    throw new UserError(`Krill's data in ${file} is damaged: ${damage}`, {
      hint: 'nothing was changed; take an earlier backup',
    });
  }
  // Copied directories have the time of the copy.
  const original = found.isDirectory() ? join(file, relative(copy, data)) : data;
  return {
    data,
    trustAnchor: join(data, '..', 'ta'),
    madeAtMs: list === null ? await lastChange(original) : Date.parse(list.madeAt),
    krillVersion: await krillVersionOf(data),
  };
}

/** Sockets are no part of Krill's state. */
const copyFiles = (from: string, to: string): Promise<void> =>
  cp(from, to, {
    recursive: true,
    preserveTimestamps: true,
    filter: async (path) => {
      const entry = await lstat(path);
      return entry.isFile() || entry.isDirectory() || entry.isSymbolicLink();
    },
  });

/** The directories with Krill's state. Others may be links, e.g. `repo` to a web server's files. */
const state = /^(?:cas|ca_objects|keys|properties|pubd|pubd_objects|signers|ta_\w+|tasks)(?:\/|$)/;

/** Files behind a link would not reach the volume, and the restore would change the originals. */
async function refuseLinks(file: string, data: string, below = ''): Promise<void> {
  for (const entry of await readdir(join(data, below), { withFileTypes: true })) {
    const path = join(below, entry.name);
    if (!state.test(path)) continue;
    if (entry.isDirectory()) await refuseLinks(file, data, path);
    if (!entry.isSymbolicLink()) continue;
    throw new UserError(`${path} in ${file} is a symbolic link, so its content would be missing`, {
      hint: 'nothing was changed; pack the data with "tar --dereference", and restore that archive',
    });
  }
}

async function unpack(file: string, content: string): Promise<void> {
  const options = ['--no-same-owner', '--no-same-permissions', '--delay-directory-restore'];
  await runTar(['--extract', `--file=${file}`, `--directory=${content}`, ...options]).catch(
    (cause: unknown) => {
      throw new UserError(`${file} is damaged, or no tar archive`, {
        hint: 'nothing was changed; take another backup',
        cause,
      });
    },
  );
}

async function verify(file: string, content: string, list: BackupList): Promise<void> {
  if (list.format !== 1) {
    throw new UserError(`${file} was made by a later release, ${list.release}`, {
      hint: 'install that release on all servers first',
    });
  }
  for (const [path, hash] of Object.entries(list.files)) {
    const found = await orWhenMissing(null, sha256(join(content, path)));
    if (found === hash) continue;
    const fault = found === null ? 'lacks' : 'has a damaged';
    throw new UserError(`${file} ${fault} ${path}`, {
      hint: 'nothing was changed; take another backup',
    });
  }
}

const deepest = 4;

/** The directory in which a Krill keeps its CAs or its repository. */
async function findData(directory: string, depth = 0): Promise<string | null> {
  const entries = await readdir(directory, { withFileTypes: true });
  const directories = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  if (directories.some((name) => ['cas', 'pubd'].includes(name))) return directory;
  if (depth === deepest) return null;
  for (const name of directories) {
    const found = await findData(join(directory, name), depth + 1);
    if (found !== null) return found;
  }
  return null;
}

/** Krill writes a task or a state of a CA at every change. */
async function lastChange(data: string): Promise<number> {
  const names = ['ca_objects', 'tasks/pending', 'pubd_objects/0', 'cas'];
  const times = names.map((name) =>
    orWhenMissing(
      0,
      stat(join(data, name)).then(({ mtimeMs }) => mtimeMs),
    ),
  );
  return Math.max(...(await Promise.all(times)));
}

/** Krill before 0.14 wrote its version beside its CAs, and later versions in a record of their own. */
async function krillVersionOf(data: string): Promise<string | null> {
  const records = join(data, 'properties/main');
  const names = await orWhenMissing([], readdir(records));
  const files = [
    ...names.map((name) => join(records, name)),
    ...['cas', 'pubd'].map((name) => join(data, name, 'version')),
  ];
  const found = await Promise.all(files.map((file) => orWhenMissing('', readText(file))));
  const versions = found.flatMap((text) => text.match(recordedVersion) ?? []);
  return versions.toSorted(byVersion).at(-1) ?? null;
}

/** Versions such as 0.16.1 or 0.16.0-rc1. */
export const byVersion = (one: string, other: string): number =>
  one.localeCompare(other, 'en', { numeric: true });

const recordedVersion = /(?<=^"|"krill_version":\s*")[^"]+/g;
