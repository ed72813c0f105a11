import { parseOrNull, type RecordSchema } from '../base/record-schema.ts';
import { UserError, type UserErrorDetails } from '../base/user-error.ts';
import { onVolume, paths } from '../config/paths.ts';
import { openSettings } from '../config/service-settings.ts';
import type { ClusterSettings } from '../config/settings.ts';
import { type Fault, fault } from '../faults/fault.ts';
import type { HostFiles, VolumeFiles } from '../ports/files.ts';
import { settingsSchema } from './stored-records.ts';

export interface RecordFiles extends Pick<VolumeFiles, 'read'> {
  /** For messages, if it is not the volume. */
  readonly root?: string;
}

/** A stored file is not valid JSON, or does not match its schema. */
export class DamagedRecordError extends UserError {
  readonly path: string;

  constructor(path: string, details?: UserErrorDetails) {
    super(`${path} is damaged`, details);
    this.path = path;
  }
}

/** The last record of each schema. An agent reads the same records in every pass of its loop. */
const cacheBySchema = new WeakMap<object, { readonly text: string; readonly value: unknown }>();

/**
 * The record in a JSON text; null if there is no text.
 * @throws DamagedRecordError if it is damaged. Treating it as missing could undo what it records.
 */
export function parseRecord<T>(
  text: string | null,
  schema: RecordSchema<T>,
  path: string,
  hint: string,
): T | null {
  if (text === null) return null;
  const last = cacheBySchema.get(schema);
  if (last?.text === text) return last.value as T;
  // The parser's message is not passed on: it would quote the text, which may be a secret.
  const value = parseOrNull(text, schema);
  if (value === null) throw new DamagedRecordError(path, { hint });
  cacheBySchema.set(schema, { text, value });
  return value;
}

/** The record in a JSON file on the volume; null if there is no such file. */
export const readRecord = async <T>(
  files: RecordFiles,
  path: string,
  schema: RecordSchema<T>,
): Promise<T | null> =>
  parseRecord(
    await files.read(path),
    schema,
    `${files.root ?? paths.volume}/${path}`,
    onVolumeHint,
  );

/** The record in a JSON file on this server's own disk; null if there is no such file. */
export const loadRecord = async <T>(
  files: Pick<HostFiles, 'read'>,
  path: string,
  schema: RecordSchema<T>,
): Promise<T | null> => parseRecord(await files.read(path), schema, path, localHint);

/** The settings that were last applied. */
export async function readSettings(files: RecordFiles): Promise<ClusterSettings | null> {
  const stored = await readRecord(files, onVolume.settings, settingsSchema);
  return stored && openSettings(stored);
}

const onVolumeHint = 'correct this file, or restore it from a backup';
const localHint = 'move it away: the agent writes it again';

export function findDamagedRecord(error: unknown): DamagedRecordError | null {
  if (error instanceof DamagedRecordError) return error;
  return error instanceof Error ? findDamagedRecord(error.cause) : null;
}

/** The fault to report, if a damaged record of this node or its cluster has caused the error. */
export function damagedRecord(error: unknown): Fault | null {
  const damage = findDamagedRecord(error);
  if (damage === null || !damage.path.startsWith(paths.state)) return null;
  const isShared = damage.path.startsWith(paths.volume) || damage.path.startsWith(paths.mirror);
  return fault('record-damaged', damage.message, isShared ? onVolumeHint : localHint);
}
