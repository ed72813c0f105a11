import { BlockList } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Clock,
  familyOf,
  type HostFiles,
  type Ip,
  isLoopback,
  knownNetworks,
  parseIp,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import { lastIfLate, sharedAnswer } from '@krillmanager/peers/limit-answers';
import { type Admits, addressOf, type Caller, type IsKnown } from './serve.ts';

const openPaths = ['/live', '/ready'];
const cacheMs = 1000;
/** A stalled disk must not delay the answer to a load balancer. */
const readTimeoutMs = 150;

interface AccessSources {
  readonly local: HostFiles;
  readonly clock: Pick<Clock, 'now'>;
  readonly addresses: () => readonly Ip[];
  readonly admitted: () => readonly Ip[];
}

function accessListReader({ local, clock, addresses, admitted }: AccessSources) {
  const readLocalState = sharedAnswer(() => localStore(local).load(), clock, cacheMs);
  return async (): Promise<AccessList> => {
    const { cluster, settings } = await readLocalState();
    // Without a list of nodes, this agent cannot tell nodes from other callers.
    if (settings === null) return { cluster: null, servers: addresses(), networks: [] };
    const servers = [...settings.nodes, ...admitted(), ...addresses()];
    return { cluster: cluster?.id ?? null, servers, networks: knownNetworks(settings.access) };
  };
}

/** Any caller may ask whether this node is ready. Only known addresses may read its status. */
export function admitKnown(sources: AccessSources): Admits {
  const readAccessList = accessListReader(sources);
  return async (path, caller) => {
    if (openPaths.includes(path)) return true;
    // If the agent's local state is damaged, other nodes must still be able to report that.
    const accessList = await readAccessList().catch(() => null);
    return accessList === null || mayAsk(caller, accessList);
  };
}

/** Which callers get details on the open paths. Without an access list, only this server does. */
export function knownCallers(sources: AccessSources): IsKnown {
  const readAccessList = accessListReader(sources);
  const ownOnly = (): AccessList => ({ cluster: null, servers: sources.addresses(), networks: [] });
  const readRecentList = lastIfLate(() => readAccessList().catch(ownOnly), readTimeoutMs);
  return async (caller) => {
    if (isListed(caller, ownOnly())) return true;
    // The first read has no former list to fall back on.
    const timeout = sleep(2 * readTimeoutMs, null, { ref: false });
    return isListed(caller, (await Promise.race([readRecentList(), timeout])) ?? ownOnly());
  };
}

/** Callers that may read more than whether the agent is alive and ready. */
export interface AccessList {
  /** The server's own cluster; null if it is in none. Any master may ask such a server. */
  readonly cluster: string | null;
  readonly servers: readonly Ip[];
  /** Addresses and networks outside the cluster. */
  readonly networks: readonly string[];
}

export const mayAsk = (caller: Caller, accessList: AccessList): boolean =>
  accessList.cluster === null || isListed(caller, accessList);

/**
 * A caller that presents the cluster's full id is allowed from any address. Only members get that id. So a server that
 * was removed while it was off, and is in no list, can still ask whether it is a member.
 */
function isListed(caller: Caller, { cluster, servers, networks }: AccessList): boolean {
  if (caller.cluster === cluster) return true;
  const ip = addressOf(caller);
  if (ip === null) return false;
  if (isLoopback(ip)) return true;
  const family = familyOf(ip);
  const allowedAddresses = new BlockList();
  // Only networks of the same family: for Node, "::/0" contains all IPv4 addresses too.
  for (const network of [...servers, ...networks]) {
    const [address = '', length] = network.split('/');
    if (familyOf(parseIp(address)) !== family) continue;
    if (length === undefined) allowedAddresses.addAddress(address, family);
    else allowedAddresses.addSubnet(address, Number(length), family);
  }
  return allowedAddresses.check(ip, family);
}
