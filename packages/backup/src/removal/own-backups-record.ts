import { field, type RecordOf, recordOf } from '@krillmanager/core';

export type OwnBackups = RecordOf<typeof ownBackupsSchema>;
export const ownBackupsSchema = recordOf(() => ({
  automatic: field.list({ file: field.text, keyIds: field.texts }),
  /** What else may have keys: further files in the backup directories, and the key stores of former clusters. */
  others: field.texts,
}));
