import { join } from 'node:path';
import {
  field,
  type HostFiles,
  loadRecord,
  paths,
  type RecordOf,
  recordOf,
} from '@krillmanager/core';

/** The part of the upload's record that the agent reads, to outlast its own restart. */
export type LastUpload = RecordOf<typeof schema>;
const schema = recordOf(() => ({
  /** When lines last reached a remote, milliseconds since the epoch. */
  uploaded: field.object({ remote: field.text, atMs: field.number }).optional(),
}));

export const uploadRecord = (directory: string): string => join(directory, 'state.json');

export const loadLastUpload = async (local: Pick<HostFiles, 'read'>) =>
  (await loadRecord(local, uploadRecord(paths.upload), schema))?.uploaded;
