import { join } from 'node:path';
import { field, schemaOf } from '@krillmanager/core';
import { filesBelow, hashFile } from '@krillmanager/host';

/** The first file of an archive. It describes the others. */
export const backupList = 'backup.json';
/** Below this directory, an archive has the same paths as the volume. */
export const volumePart = 'volume';
export const configurationPart = 'krillmanager.yaml';

export interface BackupList {
  readonly format: 1;
  /** The release of Krill Manager that made it. */
  readonly release: string;
  /** ISO 8601, UTC */
  readonly madeAt: string;
  readonly cluster: string;
  /** Objects in Krill's own repository. */
  readonly objects: number;
  /** SHA-256 in hex, by path. */
  readonly files: Readonly<Record<string, string>>;
}

/** A later format may have other fields. It is refused for its number. */
export const backupListSchema = schemaOf<BackupList>(() => field.object({ format: field.number }));

export async function hashesOf(directory: string): Promise<Readonly<Record<string, string>>> {
  const hashes: Record<string, string> = {};
  for (const file of await filesBelow(directory)) {
    hashes[file] = await hashFile(join(directory, file));
  }
  return hashes;
}
