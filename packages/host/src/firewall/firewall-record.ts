import { randomUUID } from 'node:crypto';
import {
  field,
  type HostFiles,
  type Ip,
  isIp,
  loadRecord,
  parseIp,
  parseRecord,
  paths,
  readableToAll,
  recordOf,
  type ServedPorts,
  textsSchema,
} from '@krillmanager/core';
import type { Scope } from './nft-ruleset.ts';

/** The operator's choice with `open-cluster-ports`. */
export interface FirewallRecord {
  /** Who reaches the internal ports while this server is in no cluster. "world" needs `keepOpen`. */
  readonly scope: Scope;
  /** The ports stay open to the world, even if this server is a member. */
  readonly keepOpen: boolean;
  /** `open-cluster-ports` never ran. So we only restrict our own ports, and open none in another firewall. */
  readonly isDefault?: true;
}

/** The default is stored, too, because a server in no cluster keeps its rules current only if it has a record. */
export const defaultFirewallRecord: FirewallRecord = {
  scope: [],
  keepOpen: false,
  isDefault: true,
};

/** The servers that a record admits before this one is a member. */
export const peersOf = ({ scope }: FirewallRecord): readonly Ip[] =>
  scope === 'world' ? [] : scope;

const recordFile = `${paths.told}/firewall.json`;
const appliedFile = `${paths.told}/firewall-applied.json`;

type Files = Pick<HostFiles, 'read' | 'write'>;

const writtenSchema = recordOf(() => ({
  scope: field.ips.or(field.literal('world')),
  keepOpen: field.flag,
  isDefault: field.literal(true).optional().catch(true),
  call: field.orUnknown(field.text),
}));

const rewriteHint = 'move it away, and run "open-cluster-ports" again';

/** The record, with the id of the call that wrote it. A new id means that the ports were opened again. */
export async function readFirewallCall(files: Files) {
  const written = parseRecord(await files.read(recordFile), writtenSchema, recordFile, rewriteHint);
  if (written === null) return { record: null, call: null };
  const { call = null, ...record } = written;
  return { record, call };
}

/** Call it after applying the record. A member's agent then notices the changed ports. */
export async function writeFirewallRecord(files: Files, record: FirewallRecord): Promise<void> {
  await addLetIn(files, peersOf(record));
  const written = { ...record, call: randomUUID() };
  await files.write(recordFile, JSON.stringify(written), readableToAll);
}

/** Addresses that ufw or firewalld admits. They are stored, because the rules stay. */
export async function readLetIn(files: Files): Promise<readonly Ip[]> {
  return ((await loadRecord(files, appliedFile, textsSchema)) ?? []).filter(isIp).map(parseIp);
}

export const writeLetIn = (files: Files, scope: Scope): Promise<void> =>
  files.write(appliedFile, JSON.stringify(scope === 'world' ? [] : scope), readableToAll);

export const addLetIn = async (files: Files, peers: readonly Ip[]): Promise<void> =>
  writeLetIn(files, [...new Set([...(await readLetIn(files)), ...peers])]);

export interface FirewallRequest {
  readonly ports: ServedPorts;
  /** Load balancers and monitoring systems, which may reach the port for PROXY protocol. */
  readonly networks?: readonly string[];
  /** Addresses that are no longer admitted, whose rules in ufw and firewalld must be deleted. */
  readonly gone: readonly Ip[];
  /** Former members of the cluster, which may reach the agent's cluster port. */
  readonly former?: readonly Ip[];
  /** Leaves ufw and firewalld as they are. */
  readonly isOwnTableOnly?: boolean;
}
