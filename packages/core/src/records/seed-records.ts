import type { Ip } from '../base/ip.ts';
import { field, recordOf } from '../base/record-schema.ts';

/** `init` lets one agent pack Krill's files from its brick, and another unpack them (docs/adr/0038). */
export interface SeedOrder {
  readonly id: string;
  readonly from: Ip;
  readonly to: Ip;
  /** The node of the brick that is replaced. */
  readonly lost: Ip;
}

/** How far one of the two agents is. */
export interface SeedProgress {
  readonly id: string;
  /** The source is `done` once it has checked, after the unpacking, that the heal will add all later changes. */
  readonly state: 'working' | 'packed' | 'done' | 'failed';
  readonly why?: string;
}

export const seedOrderSchema = recordOf<SeedOrder>(() => ({
  id: field.text,
  from: field.text,
  to: field.text,
  lost: field.text,
}));

export const seedProgressSchema = recordOf<SeedProgress>(() => ({
  id: field.text,
  state: field.text,
}));
