import { join } from 'node:path';
import {
  field,
  parseRecord,
  type RecordOf,
  type RecordSchema,
  recordOf,
  UserError,
} from '@krillmanager/core';
import { filesBelow, hashFile } from '@krillmanager/host';

/** The first file of an archive. It describes the others. */
export const backupList = 'backup.json';
/** Below this directory, an archive has the same paths as the volume. */
export const volumePart = 'volume';
export const configurationPart = 'krillmanager.yaml';

/** Every release has written all fields that are not optional. */
export type BackupList = RecordOf<typeof backupListSchema>;
const backupListSchema = recordOf(() => ({
  format: field.number,
  /** The release of Krill Manager that made it. */
  release: field.text,
  /** ISO 8601, UTC */
  madeAt: field.text.refine((time) => !Number.isNaN(Date.parse(time))),
  cluster: field.text,
  /** Objects in Krill's own repository. */
  objects: field.number,
  /** The ids of keys that Krill used, and had no intact file of. Only an incomplete backup has this. */
  missingKeys: field.texts.optional(),
  /** SHA-256 in hex, by path. */
  files: field.map(field.text),
}));

/** A later format may have other fields, so its number is read first. */
const formatSchema = recordOf(() => ({
  format: field.number,
  release: field.orUnknown(field.text),
}));

/**
 * @param text null if the archive has no list
 * @throws UserError if the list is damaged, or has a later format
 */
export function parseBackupList(text: string | null, archive: string): BackupList | null {
  const parse = <T>(schema: RecordSchema<T>) =>
    parseRecord(text, schema, `${backupList} in ${archive}`, 'take another backup');
  const head = parse(formatSchema);
  if (head === null || head.format === 1) return parse(backupListSchema);
  throw new UserError(`${archive} was made by a later release, ${head.release}`, {
    hint: 'install that release on all servers first',
  });
}

export async function hashesOf(directory: string): Promise<Readonly<Record<string, string>>> {
  const hashes: Record<string, string> = {};
  for (const file of await filesBelow(directory)) {
    hashes[file] = await hashFile(join(directory, file));
  }
  return hashes;
}
