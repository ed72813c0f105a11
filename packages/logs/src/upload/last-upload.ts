import { join } from 'node:path';
import { field, type HostFiles, loadRecord, paths, recordOf } from '@krillmanager/core';

/** The part of the upload's record that the agent reads, to outlast its own restart. */
export const lastUploadFields = () => ({
  /** When lines last reached a remote, milliseconds since the epoch. */
  uploaded: field.orUnknown(field.object({ remote: field.text, atMs: field.number })),
});
const schema = recordOf(lastUploadFields);

export const uploadRecord = (directory: string): string => join(directory, 'state.json');

export const loadLastUpload = async (local: Pick<HostFiles, 'read'>) =>
  (await loadRecord(local, uploadRecord(paths.upload), schema))?.uploaded;
