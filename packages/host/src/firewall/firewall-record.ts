import { randomUUID } from 'node:crypto';
import {
  type HostFiles,
  type Ip,
  isIp,
  parseIp,
  paths,
  readableToAll,
  type ServedPorts,
} from '@krillmanager/core';
import type { Scope } from './nft-ruleset.ts';

/** The operator's choice with `open-cluster-ports`. Without it, the agent changes no firewall. */
export interface FirewallRecord {
  readonly scope: Scope;
  /** The ports stay open to the world even if this server is a member. */
  readonly keepOpen: boolean;
  /** The record before a slave named its master, for when it names none; null: there was none. */
  readonly before?: FirewallRecord | null;
}

const recordFile = `${paths.told}/firewall.json`;
const appliedFile = `${paths.told}/firewall-applied.json`;

type Files = Pick<HostFiles, 'read' | 'write'>;

export const readFirewallRecord = async (files: Files): Promise<FirewallRecord | null> =>
  (await readFirewallCall(files)).record;

interface WrittenRecord extends FirewallRecord {
  /** Absent in records of older releases. */
  readonly call?: string;
}

/** With the id of the call that wrote it. A new id means that the ports were opened again. */
export async function readFirewallCall(files: Files) {
  const text = await files.read(recordFile);
  if (text === null) return { record: null, call: null };
  const { call = null, ...record } = JSON.parse(text) as WrittenRecord;
  return { record, call };
}

/** Call it after applying the record. A member's agent then notices the changed ports. */
export async function writeFirewallRecord(files: Files, record: FirewallRecord): Promise<void> {
  const { scope } = record;
  const letIn = [...(await readLetIn(files)), ...(scope === 'world' ? [] : scope)];
  await writeLetIn(files, [...new Set(letIn)]);
  const written: WrittenRecord = { ...record, call: randomUUID() };
  await files.write(recordFile, JSON.stringify(written), readableToAll);
}

/** From now on, the agent changes no firewall. */
export const forgetFirewallRecord = (files: Pick<HostFiles, 'remove'>): Promise<void> =>
  files.remove(recordFile);

/** Addresses that ufw or firewalld admits. They are stored, because the rules stay. */
export async function readLetIn(files: Files): Promise<readonly Ip[]> {
  const text = await files.read(appliedFile);
  return text === null ? [] : (JSON.parse(text) as string[]).filter(isIp).map(parseIp);
}

export const writeLetIn = (files: Files, scope: Scope): Promise<void> =>
  files.write(appliedFile, JSON.stringify(scope === 'world' ? [] : scope), readableToAll);

export interface FirewallWish {
  readonly ports: ServedPorts;
  /** Load balancers and monitoring systems, which may reach the port for PROXY protocol. */
  readonly networks?: readonly string[];
  /** Addresses that are no longer admitted, whose rules in ufw and firewalld must be deleted. */
  readonly gone: readonly Ip[];
  /** Former members of the cluster, which may reach the agent's cluster port. */
  readonly former?: readonly Ip[];
}
