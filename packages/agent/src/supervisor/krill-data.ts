import { open, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { snapshotPath } from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import type { Places } from './paths.ts';
import { writeDurably } from './records.ts';

/** Krill reads the files of this many CAs within a second. */
const fewCas = 100;

/**
 * Krill stores when each CA last contacted its parents and its repository. It reads these files
 * only when it starts, several for each CA, one after the other. With many CAs, that is most of its
 * start. Krill also works without them, and records the next contact again. Call it only with the
 * locks held, before Krill starts.
 */
export async function forgetContacts({ data }: Pick<Places, 'data'>): Promise<void> {
  const status = join(data, 'status');
  const known = await readdir(status).catch(() => []);
  if (known.length > fewCas) await rename(status, join(data, '.tmp', `status-${Date.now()}`));
}

/**
 * Finds what earlier Krills left in the directory for temporary files. Call it before Krill starts.
 * @returns a function that deletes it. That takes long, so it is best done once Krill answers.
 */
export async function findLeftovers({ data }: Pick<Places, 'data'>): Promise<() => Promise<void>> {
  const temporary = join(data, '.tmp');
  const names = await readdir(temporary).catch(() => []);
  return async () => {
    for (const name of names) await rm(join(temporary, name), { recursive: true, force: true });
  };
}

/**
 * Krill takes its notification for proof that all its files are written. An earlier release may have
 * left them empty. Without the notification, Krill writes them all again. Call it only with the locks
 * held, before Krill starts.
 */
export async function dropEmptyPublication({ data }: Pick<Places, 'data'>): Promise<void> {
  const rrdp = join(data, 'repo', 'rrdp');
  const notification = join(rrdp, 'notification.xml');
  const text = await orWhenMissing(null, readText(notification));
  if (text === null) return;
  const snapshot = join(rrdp, snapshotPath(text) ?? 'notification.xml');
  if ((await orWhenMissing(null, stat(snapshot)))?.size === 0) await rm(notification);
}

/** The path in krill.conf. Krill writes its repository below it. */
const repository = '/var/krill/data/repo';
/** Paths in Krill 0.16's record of its publications: two near its beginning, one near its end. */
const paths = /("(?:rrdp_base_dir|rrdp_archive_dir|rsync_dir)": )"([^"]*)\/(\w+)"/g;
const nearBytes = 4096;

/**
 * Krill stores the paths of its repository in its data. Data from a Krill with other paths would be
 * published where no service looks. Call it only with the locks held, before Krill starts.
 * @param wanted if aborted, the record stays unchanged
 * @returns the former path of the repository; null if it is correct, or if there is no repository
 */
export async function adoptRepository(
  { data }: Pick<Places, 'data'>,
  wanted: AbortSignal,
): Promise<string | null> {
  const file = join(data, 'pubd_objects', '0', 'snapshot.json');
  const found = [...(await beginOf(file)).matchAll(paths)][0]?.[2];
  if (found === undefined || found.replaceAll(/\/+/g, '/') === repository) return null;
  const content = await readFile(file);
  const adopt = (part: Buffer) =>
    Buffer.from(part.toString('latin1').replaceAll(paths, `$1"${repository}/$3"`), 'latin1');
  const end = content.length - nearBytes;
  const adopted =
    end <= nearBytes
      ? adopt(content)
      : Buffer.concat([
          adopt(content.subarray(0, nearBytes)),
          content.subarray(nearBytes, end),
          adopt(content.subarray(end)),
        ]);
  await writeDurably(file, adopted, { mode: 0o600, wanted });
  return found;
}

async function beginOf(path: string): Promise<string> {
  await using file = await orWhenMissing(null, open(path));
  if (file === null) return '';
  const { buffer, bytesRead } = await file.read(Buffer.alloc(nearBytes), 0, nearBytes, 0);
  return buffer.toString('latin1', 0, bytesRead);
}
