import type { HostFiles, VolumeFiles } from '@krillmanager/core';
import { field, onVolume, paths, recallRecord, recordOf, rootOnly } from '@krillmanager/core';

/** The last backup that is known to be good. No rotation deletes it, here or off site. */
interface KeptBackup {
  readonly name: string;
  /** Krill's CAs after it was made. */
  readonly cas: readonly string[];
}

const keptSchema = recordOf<KeptBackup>(() => ({ name: field.text, cas: field.texts }));
const file = `${paths.local}/kept-backup.json`;

export const readKeptBackup = (local: Pick<HostFiles, 'read'>): Promise<KeptBackup | null> =>
  recallRecord(local, file, keptSchema);

/**
 * Keeps this backup in place of the former one, unless a CA of that one has lost its directory.
 * @returns a note for `status` in that case
 */
export async function keepBackup(
  name: string,
  { local, files }: { readonly local: HostFiles; readonly files: Pick<VolumeFiles, 'list'> },
): Promise<readonly string[]> {
  const former = await readKeptBackup(local);
  if (former?.name === name) return [];
  const cas = new Set(await files.list(onVolume.krillCas));
  const objects = new Set(await files.list(onVolume.krillObjects));
  const lost = former?.cas.find((ca) => !cas.has(ca) && objects.has(`${ca}.json`));
  if (lost !== undefined) return [`the last backup with CA ${lost} is ${former?.name}`];
  if (cas.size > 0) await local.write(file, JSON.stringify({ name, cas: [...cas] }), rootOnly);
  return [];
}
