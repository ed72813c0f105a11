/**
 * Chooses the next GlusterFS step of this node: configure glusterd and /etc/hosts, mount the shared
 * volume, or update the trusted certificates. Null means that no step is needed. `volume` has the
 * records on the shared volume, and `localState` their cache on the local disk.
 *
 * Invariant: these steps never create or start the volume. They wait for the master, the server
 * that runs `init`.
 */

import { familyOf, type Ip, ipOfHost, ownAddress } from '@krillmanager/core';
import { selfOf } from '@krillmanager/tasks';
import type { Action } from '../action.ts';
import type { View } from '../view.ts';

export function nextGlusterSetup(view: View): Action | null {
  const self = selfOf(view);
  if (self !== null && familyOf(self) !== view.family)
    return { do: 'setAddressFamily', family: familyOf(self) };
  const mustFollowClusterToTls = view.storageTls?.isDue;
  if (mustFollowClusterToTls) return { do: 'changeToTls' };
  const hostsEntries = changedHostsEntries(view);
  return hostsEntries.length > 0 ? { do: 'assignNames', nodes: hostsEntries } : null;
}

export function nextMount({ mount, pool }: View): Action | null {
  // A mount can answer and still keep a killed process from exiting. It is then mounted again.
  const blocksKilledProcess = mount.holds !== undefined;
  if (mount.mounted && mount.answering && !blocksKilledProcess) return null;
  if (pool === null) return { do: 'wait', for: 'glusterd to answer' };
  if (!pool.volumeExists) return { do: 'wait', for: 'the master to create the volume' };
  if (!pool.volumeStarted) return { do: 'wait', for: 'the master to start the volume' };
  return { do: 'mount' };
}

/**
 * Installs a newer list of trusted GlusterFS certificates, or takes part in a key rollover. The
 * master starts one by putting a random ID (`renewal`) into the list. Each node answers once with
 * `offerKey`: it creates a key, and leaves the certificate and that ID on the volume.
 */
export function nextTrust({ storageTls, volume, addresses }: View): Action | null {
  if (storageTls === null || volume?.trust == null) return null;
  const { trust, offeredRenewal: answeredRenewal, settings } = volume;
  if (trust.serial > (storageTls.serial ?? 0)) return { do: 'trust', trust };
  const { renewal } = trust;
  const self = ownAddress(settings?.nodes ?? [], addresses);
  const isOfferDue = renewal !== undefined && renewal !== answeredRenewal;
  if (!isOfferDue || self === null) return null;
  return { do: 'offerKey', as: self, renewal };
}

/** The present and the missing addresses of /etc/hosts, or an empty list if none is missing. */
function changedHostsEntries(view: View): readonly Ip[] {
  const { hostsFileIps } = view;
  const entries = [...new Set([...hostsFileIps, ...addressesNeedingNames(view)])].sort();
  const isFileComplete = entries.length === hostsFileIps.length;
  return isFileComplete ? [] : entries;
}

function addressesNeedingNames({ pool, addresses, localState, volume }: View): readonly Ip[] {
  // `admitted` includes joining servers: glusterd refuses a brick that a peer cannot resolve.
  const nodes = [...(localState.settings?.nodes ?? []), ...(volume?.admitted ?? [])];
  const isSelfListed = ownAddress(nodes, addresses) !== null;
  if (isSelfListed) return nodes;
  // A new server knows only its pool, and not yet which of its own addresses the cluster uses.
  const peerIps = (pool?.peers ?? [])
    .flatMap(({ hosts }) => hosts.map(ipOfHost))
    .filter((ip) => ip !== null);
  return peerIps.length > 0 ? [...nodes, ...peerIps, ...addresses] : nodes;
}
