import { field, recordOf } from '../base/record-schema.ts';
import type { RepositoryVersion } from '../status/node-status.ts';

/** What the nodes that answer serve over RRDP. The agent writes it for Krill's supervisor. */
export interface ServedVersions {
  readonly atMs: number;
  readonly nodes: readonly (RepositoryVersion & { readonly ip: string })[];
}

export const servedVersionsSchema = recordOf<ServedVersions>(() => ({
  atMs: field.number,
  nodes: field.list({ ip: field.text, session: field.text, serial: field.number }),
}));
