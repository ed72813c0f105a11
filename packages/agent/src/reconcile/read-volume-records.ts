/**
 * Reads the records on the shared volume that concern this node. `localState` is their cache on the
 * local disk. Records of a single node are filed under its address (`self`), so they are null until
 * the cluster lists one of this server's addresses.
 */

import {
  addressesSchema,
  clusterSchema,
  type Ip,
  joinSchema,
  keyOfferSchema,
  memberSchema,
  onVolume,
  ownAddress,
  readRecord,
  readSettings,
  servingSchema,
  trustSchema,
  type VolumeFiles,
} from '@krillmanager/core';
import type { LocalState } from '@krillmanager/host';
import { joinRequestPath, joinRequestSchema } from '@krillmanager/peers/cluster-port/requests';
import type { NodePorts } from './node-ports.ts';
import type { VolumeView } from './view.ts';

export async function readVolumeRecords(
  { volume, addresses, clock }: NodePorts,
  localState: LocalState,
  isOutsideSwarm: boolean,
): Promise<VolumeView> {
  const readAtMs = clock.now();
  const [settings, join, trust] = await Promise.all([
    readSettings(volume),
    readRecord(volume, onVolume.joinMaterial, joinSchema),
    readRecord(volume, onVolume.storageTrust, trustSchema),
  ]);
  // `join` has the Swarm's join token while nodes are being added.
  const nodes = settings?.nodes ?? join?.nodes ?? localState.settings?.nodes ?? [];
  const self = ownAddress(nodes, addresses());
  // `wanted` specifies this node's containers. `trust` has the TLS certificates of GlusterFS; while
  // these are renewed, each node makes an `offer` of a new key. `member` has this node's Swarm
  // node ID, and `admitted` lists the addresses that the firewall lets reach the volume.
  const [cluster, member, joinRequestedAtMs, wanted, admitted, evicted, offer] = await Promise.all([
    readRecord(volume, onVolume.cluster, clusterSchema),
    self && readRecord(volume, onVolume.member(self), memberSchema),
    isOutsideSwarm && self !== null ? readJoinRequestTime(volume, self) : null,
    self && readRecord(volume, onVolume.wanted(self), servingSchema),
    readRecord(volume, onVolume.admitted, addressesSchema),
    isEvicted(volume, self === null ? addresses() : [self]),
    trust?.renewal && self ? readRecord(volume, onVolume.keyOffer(self), keyOfferSchema) : null,
  ]);
  return {
    readAtMs,
    cluster,
    settings,
    join,
    member,
    joinRequestedAtMs,
    wanted,
    evicted,
    trust,
    offeredRenewal: offer?.renewal ?? null,
    admitted: admitted ?? [],
  };
}

/** When this node asked to join the Swarm again, or null if it has no open request. */
async function readJoinRequestTime(volume: VolumeFiles, ip: Ip): Promise<number | null> {
  const request = await readRecord(volume, joinRequestPath(ip), joinRequestSchema);
  // Older releases write no time, so their requests count as very old.
  return request && (request.atMs ?? 0);
}

/** Whether the volume has a marker that tells this node to leave, under any of these addresses. */
async function isEvicted(volume: VolumeFiles, addresses: readonly Ip[]): Promise<boolean> {
  // GlusterFS looks for a missing file on every brick, so one listing is cheaper than many misses.
  const nodeDirectories = await volume.list(onVolume.nodes);
  for (const ip of addresses.filter((address) => nodeDirectories.includes(address))) {
    if ((await volume.read(onVolume.evicted(ip))) !== null) return true;
  }
  return false;
}
