import { join } from 'node:path';
import { field, type HostFiles, paths, recallRecord, recordOf } from '@krillmanager/core';

/** The part of the upload's record that the agent reads, to outlast its own restart. */
export interface LastUpload {
  /** When lines last reached a remote, milliseconds since the epoch. */
  readonly uploaded?: { readonly remote: string; readonly atMs: number } | undefined;
}

const schema = recordOf<LastUpload>(() => ({
  uploaded: field.object({ remote: field.text, atMs: field.number }).optional(),
}));

export const uploadRecord = (directory: string): string => join(directory, 'state.json');

export const recallLastUpload = async (local: Pick<HostFiles, 'read'>) =>
  (await recallRecord(local, uploadRecord(paths.upload), schema))?.uploaded;
