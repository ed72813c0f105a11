import { field, type RecordOf, recordOf } from '@krillmanager/core';

export type OwnBackups = RecordOf<typeof ownBackupsSchema>;
export const ownBackupsSchema = recordOf(() => ({
  automatic: field.list({ file: field.text, keyIds: field.texts }),
  /** Further files in the backup directories that may have keys. */
  others: field.texts,
}));
