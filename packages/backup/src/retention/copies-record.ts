import {
  field,
  type HostFiles,
  loadRecord,
  paths,
  type RecordOf,
  recordOf,
  rootOnly,
} from '@krillmanager/core';

/**
 * What this node knows of its uploaded backups (copies). If the record is lost or damaged, the copies
 * are read again.
 */
type CopiesRecord = RecordOf<typeof schema>;
const schema = recordOf(() => ({
  /**
   * The cluster that made each copy, by "NAME BYTES"; empty if it is no backup. With this, no copy
   * is read twice, and those that this node has written need no right to read.
   */
  origins: field.map(field.text),
  /** The newest backup that was stored off site. */
  last: field.object({ remote: field.text, cluster: field.text, name: field.text }).optional(),
}));

const file = `${paths.local}/backup-copies.json`;
/** Twice the largest `backup.keepRemote`. */
const maxOrigins = 20_000;

export type RecordDisk = Pick<HostFiles, 'read' | 'write'>;

export const loadCopies = async (local: Pick<HostFiles, 'read'>): Promise<CopiesRecord> =>
  (await loadRecord(local, file, schema).catch(() => null)) ?? { origins: {} };

/** Reads the record again, because the command and the agent both add to it. */
export async function recordCopies(
  local: RecordDisk,
  update: Partial<CopiesRecord>,
): Promise<void> {
  const former = await loadCopies(local);
  const origins = Object.entries({ ...former.origins, ...update.origins }).slice(-maxOrigins);
  const record = { ...former, ...update, origins: Object.fromEntries(origins) };
  await local.write(file, JSON.stringify(record), rootOnly);
}
