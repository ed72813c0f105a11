/**
 * A node with a data brick keeps Krill's private keys outside GlusterFS, too, where no heal reaches
 * them (docs/adr/0045).
 *
 * Invariant: only an intact key enters or leaves the store, and an intact one is never overwritten.
 */
import { join } from 'node:path';
import { type HostFiles, paths, rootOnly } from '@krillmanager/core';
import { isIntactKey } from '@krillmanager/krill-data/key-file';

/** Each cluster has its own directory, so a server that joins another one gives it no former key. */
export function keyStore(local: HostFiles, cluster: string, isIntact = isIntactKey) {
  const directory = join(paths.keyStore, cluster);
  /** A file that the disk cannot read has to be stored again, too. */
  const readFile = (id: string) => local.read(join(directory, id)).catch(() => null);
  return {
    directory,
    /** The ids, whether their files are intact or not. */
    list: async (): Promise<readonly string[]> =>
      (await local.list(directory)).filter((name) => !name.includes('.')),
    /** Null unless the store has that key intact. */
    read: async (id: string): Promise<string | null> => {
      const text = await readFile(id);
      return text !== null && isIntact(id, text) ? text : null;
    },
    /**
     * Stores the text durably, if it is the intact key with this id, and the store lacks it.
     * @returns whether the text is that intact key
     */
    offer: async (id: string, text: string | null): Promise<boolean> => {
      if (text === null || !isIntact(id, text)) return false;
      const storedText = await readFile(id);
      if (storedText === text || (storedText !== null && isIntact(id, storedText))) return true;
      await local.directory(directory, { ...rootOnly, mode: 0o700 });
      if (storedText !== null)
        await local.write(join(directory, `${id}.damaged`), storedText, rootOnly);
      await local.write(join(directory, id), text, rootOnly);
      return true;
    },
    remove: (): Promise<void> => local.remove(directory),
  };
}

export type KeyStore = ReturnType<typeof keyStore>;
