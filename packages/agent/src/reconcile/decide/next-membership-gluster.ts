/**
 * Chooses the next GlusterFS step of this node. The agent tries the three exported functions in their order here, and
 * each returns null if it has nothing to do. They read the view, which is the agent's last observation of its node:
 * - `volume`: the cluster's records on the shared GlusterFS volume; null if they cannot be read.
 * - `localState`: the copy of the cluster's settings on the local disk.
 * - `pool`: the local glusterd's peers and volume state; null if glusterd was not asked, or does not answer.
 * - `storageTls`: this node's TLS state for GlusterFS; null if the operator supplies the certificates.
 * Invariant: these steps never create or start the volume. They wait for the master, the server that runs `init`.
 */

import { familyOf, type Ip, ipOfHost, ownAddress } from '@krillmanager/core';
import { selfOf } from '@krillmanager/tasks';
import type { Action } from '../action.ts';
import type { View } from '../view.ts';

/** Prepares the mount: glusterd's address family, the switch to TLS, and the nodes' host names in /etc/hosts. */
export function nextGlusterSetup(view: View): Action | null {
  const ownIp = selfOf(view);
  if (ownIp !== null && familyOf(ownIp) !== view.family)
    return { do: 'setAddressFamily', family: familyOf(ownIp) };
  const mustFollowClusterToTls = view.storageTls?.isDue;
  if (mustFollowClusterToTls) return { do: 'changeToTls' };
  const hostsEntries = changedHostsEntries(view);
  return hostsEntries.length > 0 ? { do: 'assignNames', nodes: hostsEntries } : null;
}

export function nextMount({ mount, pool }: View): Action | null {
  // `holds` names a killed process that hangs in the mount. Such a mount is replaced, even if it answers.
  const blocksKilledProcess = mount.holds !== undefined;
  if (mount.mounted && mount.answering && !blocksKilledProcess) return null;
  if (pool === null) return { do: 'wait', for: 'glusterd to answer' };
  if (!pool.volumeExists) return { do: 'wait', for: 'the master to create the volume' };
  if (!pool.volumeStarted) return { do: 'wait', for: 'the master to start the volume' };
  return { do: 'mount' };
}

/**
 * Keeps GlusterFS's TLS keys current. `volume.trust` is the cluster's list of trusted certificates, installed if its
 * serial is higher than the local list's. The master starts a key rollover by putting a random ID (`renewal`) into the
 * list. Each node answers once with `offerKey`: it creates a key, and writes the certificate and that ID to the volume.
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

/** GlusterFS needs a host name for each node. Returns all addresses for /etc/hosts, or none if none is missing. */
function changedHostsEntries(view: View): readonly Ip[] {
  const { hostsFileIps } = view;
  const entries = [...new Set([...hostsFileIps, ...addressesNeedingNames(view)])].sort();
  const isFileComplete = entries.length === hostsFileIps.length;
  return isFileComplete ? [] : entries;
}

function addressesNeedingNames({ pool, addresses, localState, volume }: View): readonly Ip[] {
  // `admitted` adds the servers that are joining: glusterd refuses a brick whose host name a peer cannot resolve.
  const nodes = [...(localState.settings?.nodes ?? []), ...(volume?.admitted ?? [])];
  const isSelfListed = ownAddress(nodes, addresses) !== null;
  if (isSelfListed) return nodes;
  // A new server has no node list yet. So it names its GlusterFS peers and all its own addresses, because it does not
  // know which of them the cluster uses.
  const peerIps = (pool?.peers ?? [])
    .flatMap(({ hosts }) => hosts.map(ipOfHost))
    .filter((ip) => ip !== null);
  return peerIps.length > 0 ? [...nodes, ...peerIps, ...addresses] : nodes;
}
