import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

export type RepositoryVersion = RecordOf<typeof versionSchema>;
export const versionSchema = recordOf(() => ({ session: field.text, serial: field.number }));
