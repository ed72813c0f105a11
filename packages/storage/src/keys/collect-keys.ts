/** Fills the key store from this server's brick. */
import { join } from 'node:path';
import { onVolume, type VolumeFiles } from '@krillmanager/core';
import { damagedDirOf } from '../brick/brick-layout.ts';
import { keyIdOf } from '../brick/name-kinds.ts';
import type { KeyStore } from './key-store.ts';

/** Paths are relative to the brick. */
export type BrickFiles = Pick<VolumeFiles, 'list' | 'read'>;

const readCopy = (brick: BrickFiles, path: string): Promise<string | null> =>
  brick.read(path).catch(() => null);

/**
 * @param which `new` reads only the keys that the store does not list. `all` also replaces damaged ones there. A list does that for these names
 * @returns the ids of the keys that are damaged on the brick
 */
export async function storeKeys(
  store: KeyStore,
  brick: BrickFiles,
  which: 'new' | 'all' | readonly string[],
): Promise<readonly string[]> {
  const skippedIds = new Set(which === 'new' ? await store.list() : []);
  const damagedIds: string[] = [];
  for (const name of typeof which === 'string' ? await brick.list(onVolume.krillKeys) : which) {
    if (skippedIds.has(name)) continue;
    const path = join(onVolume.krillKeys, name);
    const id = keyIdOf(path);
    if (id !== null && !(await store.offer(id, await readCopy(brick, path)))) damagedIds.push(id);
  }
  return damagedIds;
}

/** Stores the keys among the copies that repairs have kept, also those of earlier releases. */
export async function storeKeptKeys(store: KeyStore, brick: BrickFiles): Promise<void> {
  for (const path of await listKeptFiles(brick)) {
    // A key id is 40 hex digits in the file name. A time or a number may follow it.
    const [id] = /[\dA-F]{40}(?=[^/]*$)/.exec(path) ?? [];
    if (id !== undefined) await store.offer(id, await readCopy(brick, path));
  }
}

/** A repair keeps a tree. Before 2.0.0, a comparison kept a single file, named by its path. */
async function listKeptFiles(brick: BrickFiles): Promise<readonly string[]> {
  const pathsIn = async (directory: string) =>
    (await brick.list(directory)).map((name) => join(directory, name));
  const files: string[] = [];
  for (const path of await pathsIn(damagedDirOf(''))) {
    if (!/\/repair\.[\d-]+$/.test(path)) files.push(path);
    else
      for (const data of await pathsIn(join(path, onVolume.krill)))
        if (/\/data[^/]*$/.test(data)) files.push(...(await pathsIn(join(data, 'keys'))));
  }
  return files;
}
