import {
  type ClusterSettings,
  type Ip,
  type KrillSettings,
  krillPort,
  limits,
  settingsForKrill,
} from '@krillmanager/core';
import { snapshotBytes } from '@krillmanager/krill-data';
import type { Permission } from './guard.ts';
import type { Places } from './paths.ts';

/** Krill listens on this node's cluster address and on loopback, never on a public address. */
export function krillView(settings: ClusterSettings, adminToken: string, addresses: readonly Ip[]) {
  const own = settings.nodes.filter((ip) => addresses.includes(ip));
  if (own.length === 0) throw new Error('no address of this server is in the list of nodes');
  return {
    addresses: [...own, '127.0.0.1'],
    port: krillPort,
    ...settingsForKrill(settings),
    messageBytes: limits.messageBytes,
    // An operator's token may contain any character. JSON's escapes are valid in TOML too.
    adminToken: JSON.stringify(adminToken).slice(1, -1),
    testbed: settings.krill.mode === 'testbed' ? settings.krill : null,
  };
}

/**
 * Each serial means a new snapshot on every node, which keeps it for two hours. A snapshot of this
 * size is made once a second at most, and one of twice the size every two seconds.
 */
const snapshotBytesPerSecond = 2_000_000;

/** The size of an object in a snapshot, and the number of objects of a CA beside its ROAs. */
const objectBytes = 2500;
const ownObjects = 3;

/** The minimum of seconds between two serials. A single change is published at once. */
export async function secondsBetweenSerials(
  places: Pick<Places, 'data'>,
  krill: KrillSettings,
  as: Permission,
): Promise<number> {
  const makesTestbed = as !== 'run' && krill.mode === 'testbed';
  const bytes = makesTestbed
    ? krill.cas * (krill.roas + ownObjects) * objectBytes
    : await snapshotBytes(places.data);
  return Math.floor(bytes / snapshotBytesPerSecond);
}
