import { createReadStream } from 'node:fs';
import { cp, lstat, mkdir, open, realpath, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import {
  count,
  hourMs,
  listNames,
  onVolume,
  type ProxySettings,
  rethrowAs,
  type UnpackedData,
  UserError,
} from '@krillmanager/core';
import {
  explainFullDisk,
  hashFile,
  isFullDisk,
  orWhenMissing,
  readText,
  removeLinks,
  runCommand,
  runTar,
} from '@krillmanager/host';
import {
  closeGaps,
  describeDamage,
  findDamage,
  isState,
  layout,
  readKrillVersion,
} from '@krillmanager/krill-data';
import { type BackupList, backupList, parseBackupList, volumePart } from './backup-list.ts';
import { fetchBackup, isRemotePath } from './fetch-backup.ts';
import { findData } from './find-data.ts';

export interface OpenedBackup extends UnpackedData {
  /** The version of the Krill that wrote the data; null if it is not recorded. */
  readonly krillVersion: string | null;
  /** The id of the cluster that made it; null for a plain Krill. */
  readonly cluster: string | null;
  /** The path of a plain Krill's krill.conf; null if there is none. */
  readonly krillConf: string | null;
  readonly secrets: string;
  /** The commands and change sets that it lacks. The unpacked data has stand-ins for them. */
  readonly lostChanges: readonly string[];
}

/**
 * Unpacks an archive of `krillmanager backup`, or the data directory of a plain Krill, or an archive
 * of it.
 * @param file as `resolveBackup` gives it
 * @param work an empty directory
 * @throws UserError if it is damaged, or something else
 */
export async function openBackup(
  file: string,
  work: string,
  proxy?: ProxySettings,
): Promise<OpenedBackup> {
  const path = isRemotePath(file)
    ? await fetchBackup(file, work, proxy)
    : await savedIfPiped(file, work);
  const found = await orWhenMissing(null, stat(path));
  if (found === null) throw new UserError(`there is no file ${file}`);
  const content = join(work, 'content');
  await mkdir(content);
  const copy = join(content, 'data');
  if (found.isDirectory()) await copyKrill(file, copy);
  else await unpack(path, content, file);
  if (path !== file) await rm(path);
  // Before anything is read. From here on, no path below `content` leads out of it.
  const links = await removeLinks(content);
  const list = parseBackupList(
    await orWhenMissing(null, readText(join(content, backupList))),
    file,
  );
  if (list !== null) await verify(file, content, list);
  const { data, configuration } =
    list === null
      ? await findData(content, file)
      : { data: join(content, volumePart, onVolume.krillData), configuration: null };
  if (!(await orWhenMissing(null, stat(data)))?.isDirectory())
    throw new UserError(`${file} contains no data of a Krill`, { hint: 'take another backup' });
  const linksInData = links.map((link) => relative(data, join(content, link)));
  refuseLinks(file, linksInData);
  const damage = await findDamage(data);
  if (damage.emptyFiles.length > 0) {
    throw new UserError(`Krill's data in ${file} is damaged: ${describeDamage(damage)}`, {
      hint: 'nothing was changed; take an earlier backup',
    });
  }
  // Copied directories have the time of the copy.
  const original = found.isDirectory() ? join(file, relative(copy, data)) : data;
  return {
    data,
    trustAnchor: list === null ? join(work, 'ta') : join(data, '..', 'ta'),
    secrets: list === null ? join(work, 'secrets') : join(content, volumePart),
    cluster: list?.cluster ?? null,
    krillConf: configuration,
    madeAtMs: list === null ? await lastChange(original) : Date.parse(list.madeAt),
    lostChanges: await closeGaps(data, damage.gaps),
    krillVersion: await readKrillVersion(data),
  };
}

/** tar recognises a compression only in a file, and its /dev/stdin is not that of this process. */
async function savedIfPiped(file: string, work: string): Promise<string> {
  if (!(await orWhenMissing(null, stat(file)))?.isFIFO()) return file;
  const copy = join(work, 'piped');
  await writeFile(copy, createReadStream(file)).catch(
    explainFullDisk(dirname(work), 'the archive'),
  );
  return copy;
}

export const describeLostChanges = ({
  lostChanges,
}: Pick<OpenedBackup, 'lostChanges'>): readonly string[] =>
  lostChanges.length === 0
    ? []
    : [
        `it lacks ${count(lostChanges.length, 'change')} that Krill had accepted: ${listNames(lostChanges, 20)}`,
      ];

/** Krill's log may be far larger than its data. */
const logs = { patterns: ['*.log', '*.log[.-]*'], name: /\.log(?:[.-][^/]*)?$/ };

/** Only Krill's data and its krill.conf: the directory may have much else, or be the wrong one. */
async function copyKrill(directory: string, copy: string): Promise<void> {
  const source = await realpath(directory);
  const { data, configuration } = await findData(source, directory);
  for (const path of new Set([data, configuration ?? data])) {
    await copyFiles(path, join(copy, relative(source, path))).catch(
      rethrowAs(`cannot copy ${path}`, 'nothing was changed; check the free space of this server'),
    );
  }
}

/** Sockets are no part of Krill's state. */
async function copyFiles(from: string, to: string): Promise<void> {
  await cp(from, to, {
    recursive: true,
    preserveTimestamps: true,
    filter: async (path) => {
      const entry = await lstat(path);
      return (
        (entry.isFile() && !logs.name.test(path)) || entry.isDirectory() || entry.isSymbolicLink()
      );
    },
  });
  // A copy keeps its owner, and a Krill in a container has no right to the files of others.
  await runCommand(['chown', '-hR', String(process.getuid?.()), to], { timeoutMs: hourMs });
}

/**
 * Files behind a link would not reach the volume. Other directories may be links, and are left out:
 * e.g. `repo` to a web server's files.
 */
function refuseLinks(file: string, linksInData: readonly string[]): void {
  const path = linksInData.find(isState);
  if (path === undefined) return;
  throw new UserError(`${path} in ${file} is a symbolic link, so its content would be missing`, {
    hint: 'nothing was changed; if you made that link, pack the data with "tar --dereference", and restore that archive',
  });
}

/** A store's own console gives the file as it is stored. These are the first bytes of each format. */
const encryptions = [
  [
    'RCLONE\0\0',
    'rclone',
    'read it through the remote of type crypt, as vault:HOST/NAME: "krillmanager backup list vault:" shows the names',
  ],
  ['age-encryption.org/', 'age', 'decrypt it with "age --decrypt"'],
  ['Salted__', 'OpenSSL', 'decrypt it with "openssl enc -d"'],
  ['-----BEGIN PGP MESSAGE', 'OpenPGP', 'decrypt it with "gpg --decrypt"'],
] as const;

async function refuseEncrypted(path: string, file: string): Promise<void> {
  await using opened = await open(path);
  const { buffer } = await opened.read(Buffer.alloc(32));
  for (const [start, program, remedy] of encryptions) {
    if (!buffer.toString('latin1').startsWith(start)) continue;
    throw new UserError(`${file} is still encrypted by ${program}`, {
      hint: `nothing was changed; ${remedy}`,
    });
  }
}

async function unpack(path: string, content: string, file: string): Promise<void> {
  await refuseEncrypted(path, file);
  const options = [
    '--no-same-owner',
    '--no-same-permissions',
    '--delay-directory-restore',
    '--no-wildcards-match-slash',
    ...logs.patterns.map((pattern) => `--exclude=${pattern}`),
  ];
  await runTar(['--extract', `--file=${path}`, `--directory=${content}`, ...options]).catch(
    (cause: unknown) => {
      if (isFullDisk(cause))
        return explainFullDisk(dirname(dirname(content)), 'the unpacked backup')(cause);
      throw new UserError(`${file} is damaged, or no tar archive`, {
        hint: 'nothing was changed; take another backup',
        cause,
      });
    },
  );
}

async function verify(file: string, content: string, list: BackupList): Promise<void> {
  for (const [path, hash] of Object.entries(list.files)) {
    // With the slash first, ".." ends at the top of the archive.
    const found = await orWhenMissing(null, hashFile(join(content, join('/', path))));
    if (found === hash) continue;
    const verb = found === null ? 'lacks' : 'has a damaged';
    throw new UserError(`${file} ${verb} ${path}`, {
      hint: 'nothing was changed; take another backup',
    });
  }
}

/** Krill writes a task or a state of a CA at every change. */
async function lastChange(data: string): Promise<number> {
  const names = [layout.caObjects, layout.pendingTasks, layout.repository, layout.cas];
  const stats = await Promise.all(names.map((name) => orWhenMissing(null, stat(join(data, name)))));
  return Math.max(...stats.map((each) => each?.mtimeMs ?? 0));
}
