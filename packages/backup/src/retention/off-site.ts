// Uploads backups to an rclone remote, and rotates them there. A copy is an uploaded backup. Its origin is the id of
// the cluster that made it, from its `backup.json`. It is "own" if that is known to be this cluster.
// Invariant: only own copies are deleted, and only while `keepRemote` newer own ones are stored.
import { stat } from 'node:fs/promises';
import { count, messageOf, type ProxySettings } from '@krillmanager/core';
import {
  hasOtherPassword,
  isRefusal,
  locateRemote,
  orWhenMissing,
  readSections,
  remoteAdvice,
} from '@krillmanager/host';
import { clusterOfArchive } from './archive-origin.ts';
import { requireEncrypted } from './cleartext-remote.ts';
import { loadCopies, type RecordDisk, recordCopies } from './copies-record.ts';
import { surplusBackups } from './list-backups.ts';
import { type Copy, type RemoteCopies, remoteCopies, remoteDirectoryOf } from './remote-copies.ts';

export interface CopyTarget {
  readonly remote: string;
  readonly keepRemote: number;
  /** This cluster's id. */
  readonly cluster: string;
  readonly nodes: readonly string[];
  /** These are never deleted. */
  readonly kept: readonly string[];
  readonly proxy?: ProxySettings | undefined;
}

interface Archive {
  readonly file: string;
  /** The name of its copy on the remote. */
  readonly name: string;
}

/**
 * Uploads the newest of these backups that the remote lacks, and deletes the oldest copies on it. Without
 * backups, this only checks the remote.
 * @param archives the oldest first
 * @throws CleartextRemote before it touches the store; UserError if one is not stored. All else is a note
 */
export async function uploadBackups(
  target: CopyTarget,
  archives: readonly Archive[],
  local: RecordDisk,
): Promise<{ readonly isOffSite: boolean; readonly notes: readonly string[] }> {
  const { remote, keepRemote, cluster, proxy } = target;
  const sections = await readSections();
  await requireEncrypted(remote, sections);
  const { whyHere, hasCrypt } = await locateRemote(
    remoteDirectoryOf(remote),
    target.nodes,
    sections,
  );
  const store = remoteCopies(remote, proxy);
  const uploads = (await ownArchives(archives, cluster)).slice(-keepRemote);
  const origins = Object.fromEntries(uploads.map((each) => [keyOf(each), cluster]));
  await recordCopies(local, { origins });

  // The remote's access key may lack the right to list. Then only the newest backup is uploaded.
  let listError: unknown;
  let deleteError: unknown;
  const remoteFiles = await store.list().catch((error: unknown) => {
    if (!isRefusal(error)) throw error;
    listError = error;
    return [];
  });
  const storedNames = new Set(await ownNames(remoteFiles, target, store, local));
  const ownOrWantedNames = new Set([...storedNames, ...uploads.map(nameOf)]);
  const foreignCount = remoteFiles.filter(({ name }) => !ownOrWantedNames.has(name)).length;
  const newest = uploads.at(-1)?.name ?? '';

  const deleteSurplus = async (): Promise<void> => {
    const surplus = surplusOf([...storedNames], newest, target);
    if (deleteError !== undefined || surplus.length === 0) return;
    deleteError = await store.delete(surplus).then(
      () => undefined,
      (error: unknown) => error,
    );
    for (const name of surplus) storedNames.delete(name);
  };

  const newestFirst = (listError === undefined ? uploads : uploads.slice(-1)).toReversed();
  // A full store may have room after this.
  await deleteSurplus();
  for (const { file, name } of newestFirst) {
    if (!storedNames.has(name)) {
      // The uploads before may have taken hours.
      await requireEncrypted(remote);
      await store.write(file, name);
    }
    storedNames.add(name);
    if (name === newest && whyHere === null)
      await recordCopies(local, { last: { remote, cluster, name } });
    await deleteSurplus();
  }

  const hasMixedPasswords =
    hasCrypt && (await hasOtherPassword(remote, { proxy }).catch(() => false));
  const notes = [
    whyHere !== null && `backups in ${remote} are not off site: ${whyHere}`,
    hasMixedPasswords && otherPassword(remote),
    // With keepRemote 0 and a successful upload, a write-only access key is intended, and needs no note.
    listError !== undefined &&
      (keepRemote > 0 || uploads.length === 0) &&
      notListed(remote, listError),
    deleteError !== undefined && notDeleted(remote, deleteError),
    foreignCount > 0 && keepRemote > 0 && notOwn(remote, foreignCount),
  ];
  return { isOffSite: whyHere === null, notes: notes.filter((note) => note !== false) };
}

const nameOf = ({ name }: Copy): string => name;
const keyOf = ({ name, bytes }: Copy): string => `${name} ${bytes}`;

/** An operator may have fetched a lost cluster's backup into `backup.directory`. */
async function ownArchives(archives: readonly Archive[], cluster: string) {
  const ownFiles: (Archive & Copy)[] = [];
  for (const archive of archives) {
    const origin = (await clusterOfArchive(archive.file)) ?? cluster;
    const facts = await orWhenMissing(null, stat(archive.file));
    if (origin === cluster && facts !== null) ownFiles.push({ ...archive, bytes: facts.size });
  }
  return ownFiles;
}

/** After so many failures, the access key presumably lacks the right to read, and the other copies are not tried. */
const maxFailedReads = 3;

/**
 * Reads the beginning of copies that are not in the record: those of an earlier release or server.
 * A copy that was interrupted has a recorded name with another size, and does not count.
 */
async function ownNames(
  copies: readonly Copy[],
  { cluster, keepRemote }: CopyTarget,
  store: RemoteCopies,
  local: RecordDisk,
): Promise<readonly string[]> {
  const origins = { ...(await loadCopies(local)).origins };
  const ownKeys = Object.keys(origins).filter((key) => origins[key] === cluster);
  const recordedNames = new Set(ownKeys.map((key) => key.split(' ')[0]));
  const unreadCopies = copies.filter(
    (copy) => !(keyOf(copy) in origins || recordedNames.has(copy.name)),
  );
  let failedReads = 0;
  // If nothing is deleted, their origin does not matter.
  for (const copy of keepRemote === 0 ? [] : unreadCopies.toReversed()) {
    try {
      origins[keyOf(copy)] = (await store.readCluster(copy.name)) ?? '';
    } catch {
      failedReads += 1;
      if (failedReads === maxFailedReads) break;
    }
  }
  await recordCopies(local, { origins });
  return copies.filter((copy) => origins[keyOf(copy)] === cluster).map(nameOf);
}

/** A backup from a clock that was ahead neither counts nor is deleted. */
const surplusOf = (names: readonly string[], newest: string, { keepRemote, kept }: CopyTarget) =>
  keepRemote === 0
    ? []
    : surplusBackups(names.filter((name) => name <= newest).toSorted(), keepRemote).filter(
        (name) => !kept.includes(name),
      );

export const otherPassword = (remote: string): string =>
  `${remote} also has backups that this node's password does not decrypt: compare its rclone.conf with your saved one`;

const notListed = (remote: string, error: unknown): string =>
  `${remote} cannot be listed (${messageOf(error)}), so missed backups are not copied, and old ones are not deleted: ${remoteAdvice(error, remote)}`;

const notDeleted = (remote: string, error: unknown): string =>
  `old backups in ${remote} are not deleted (${messageOf(error)}): give the key the right to delete, or set backup.keepRemote to 0`;

const notOwn = (remote: string, copies: number): string =>
  `${remoteDirectoryOf(remote)} has ${count(copies, 'backup')} of another cluster or of unknown origin, which this cluster never deletes`;
