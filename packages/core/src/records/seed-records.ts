import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

/**
 * A seed fills a new GlusterFS brick faster than a heal (docs/adr/0038). By this order of `init`, the agent on `from`
 * packs Krill's files from its brick, and the agent on `to` unpacks them.
 */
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
