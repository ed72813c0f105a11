import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

/** `init` lets one agent pack Krill's files from its brick, and another unpack them (docs/adr/0038). */
export type SeedOrder = RecordOf<typeof seedOrderSchema>;
export const seedOrderSchema = recordOf(() => ({
  id: field.text,
  from: field.ip,
  to: field.ip,
  /** The node of the brick that is replaced. */
  lost: field.ip,
}));

/** How far one of the two agents is. */
export type SeedProgress = RecordOf<typeof seedProgressSchema>;
export const seedProgressSchema = recordOf(() => ({
  id: field.text,
  /** The source is `done` once it has checked, after the unpacking, that the heal will add all later changes. */
  state: field.word<'working' | 'packed' | 'done' | 'failed'>(),
  why: field.orUnknown(field.text),
}));
