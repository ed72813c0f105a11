import type { Ip } from '../base/ip.ts';

/** The files of one GlusterFS brick (replica). Each path maps to its version: the GFID and the hash of the content. */
export type Listing = ReadonlyMap<string, string>;

/** One brick takes another one's version of a file. Versions are as in a listing. */
export interface FileRepair {
  readonly node: Ip;
  readonly path: string;
  readonly right: string;
  /** A brick that has the right version. */
  readonly source: Ip;
  /** Null if the brick lacks the file. */
  readonly wrong: string | null;
}
