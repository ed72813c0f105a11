import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

/** What the nodes that answer serve over RRDP. The agent writes it for Krill's supervisor. */
export type ServedVersions = RecordOf<typeof servedVersionsSchema>;
export const servedVersionsSchema = recordOf(() => ({
  atMs: field.number,
  nodes: field.list({ ip: field.text, session: field.text, serial: field.number }),
}));
