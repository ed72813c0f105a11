/**
 * The lists of nodes on this server's system disk. The admission timer needs them each second, and
 * reading them so often would show in an idle node's CPU time. So a member sees a change, its own
 * removal included, up to five seconds late. A server that is joining reads anew each time, to close
 * the addresses of absent nodes at once.
 */
import type { Clock, Ip } from '@krillmanager/core';
import type { LocalState } from '@krillmanager/host';
import { sharedAnswer } from '@krillmanager/peers/limit-answers';

export type Membership = Pick<LocalState, 'cluster' | 'settings'>;

interface ListPorts extends Pick<Clock, 'now'> {
  readonly load: () => Promise<Membership>;
  readonly poolPeers: () => Promise<readonly Ip[]>;
  readonly addresses: () => readonly Ip[];
}

const cacheMs = 5000;

export function memberLists(ports: ListPorts) {
  let isMember = false;

  const cachedIfMember = <T>(read: () => Promise<T>): (() => Promise<T>) => {
    const readCached = sharedAnswer(read, ports, cacheMs);
    return () => (isMember ? readCached() : read());
  };

  const load = cachedIfMember(ports.load);
  const membership = async (): Promise<Membership> => {
    const { cluster, settings } = await load();
    isMember = cluster !== null && settings !== null;
    return { cluster, settings };
  };
  const poolPeers = cachedIfMember(ports.poolPeers);
  const addresses = cachedIfMember(async () => ports.addresses());

  return {
    membership,
    /** A server is in the pool before it knows the list of nodes, and after it was taken off that list. */
    otherNodes: async (): Promise<readonly Ip[]> => {
      const { settings } = await membership();
      const nodes = new Set([...(settings?.nodes ?? []), ...(await poolPeers())]);
      const ownAddresses = await addresses();
      return [...nodes].filter((node) => !ownAddresses.includes(node));
    },
  };
}
