import { opendir, readdir, rename, rm, rmdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { snapshotPath } from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import { listCas } from '../cas.ts';
import { layout } from '../layout.ts';

/** Called with a description of each repair. */
export type OnRepair = (what: string) => void;

/** Stores with a directory for each entity, beside `cas`. */
const entityStores = ['signers', 'properties', 'pubd', 'pubd_objects', 'ta_proxy', 'ta_signer'];

/**
 * Krill makes an entity's directory before its first file. If it dies in between, the next Krill
 * cannot sign, or does not start. rmdir(2) fails on a directory with files, so a wrong listing loses no data.
 */
export async function dropEmptyEntities(data: string, onRepair?: OnRepair): Promise<void> {
  const dropIn = async (store: string): Promise<void> => {
    for (const entry of await orWhenMissing([], readdir(store, { withFileTypes: true }))) {
      const path = join(store, entry.name);
      if (entry.isDirectory()) await dropIfEmpty(path, onRepair);
    }
  };
  // Krill may well run with a directory that cannot be read or removed.
  await Promise.allSettled([
    ...entityStores.map((store) => dropIn(join(data, store))),
    dropEmptyCas(data, onRepair),
  ]);
}

/** There may be thousands of CAs. One that has objects has had commands, so it is not opened. */
async function dropEmptyCas(data: string, onRepair?: OnRepair): Promise<void> {
  const objects = new Set(await orWhenMissing([], readdir(join(data, layout.caObjects))));
  for (const ca of await listCas(data)) {
    const path = join(data, layout.cas, ca);
    if (!objects.has(`${ca}.json`)) await dropIfEmpty(path, onRepair);
  }
}

/** A signer has a file for each key that it ever made, so only one entry is read. */
async function dropIfEmpty(path: string, onRepair?: OnRepair): Promise<void> {
  for await (const _ of await opendir(path, { bufferSize: 1 })) return;
  await rmdir(path);
  onRepair?.(`the empty directory ${path}`);
}

/** Krill reads the files of this many CAs within a second. */
export const fewCas = 100;

/**
 * Krill stores when each CA last contacted its parents and its repository. It reads these files
 * only when it starts, several for each CA. With many CAs, that is most of its
 * start. Krill also works without them, and records the next contact again. Call it only with the
 * locks held, before Krill starts.
 */
export async function forgetContacts(data: string): Promise<void> {
  const status = join(data, layout.contacts);
  const entries = await readdir(status).catch(() => []);
  if (entries.length > fewCas)
    await rename(status, join(data, layout.temporary, `status-${Date.now()}`));
}

/**
 * Finds what earlier Krills left in the directory for temporary files. Call it before Krill starts.
 * @returns a function that deletes it. That takes long, so it is best done once Krill answers.
 */
export async function findLeftovers(data: string): Promise<() => Promise<void>> {
  const temporary = join(data, layout.temporary);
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
export async function dropEmptyPublication(data: string, onRepair?: OnRepair): Promise<void> {
  const rrdp = join(data, layout.rrdp);
  const notification = join(rrdp, 'notification.xml');
  const text = await orWhenMissing(null, readText(notification));
  if (text === null) return;
  const snapshot = join(rrdp, snapshotPath(text) ?? 'notification.xml');
  if ((await orWhenMissing(null, stat(snapshot)))?.size !== 0) return;
  await rm(notification);
  onRepair?.('empty RRDP files');
}

/**
 * After an interrupted rename, this may be a second link to the notification. An unpatched Krill would then
 * overwrite that in place for good. Call it only with the locks held, before Krill starts.
 */
export const dropNewNotification = (data: string): Promise<void> =>
  rm(join(data, layout.rrdp, 'new-notification.xml'), { force: true });
