/**
 * How many snapshots a node sends at once. A download keeps its memory as long as it lasts, in NGINX and
 * in its socket, and cgroup v2 charges both to the container.
 *
 * Invariant: the downloads take half of `limits.nginxMiB` at most, so they fit beside buffered request bodies.
 * That needs the kernel's bound on unsent data, without which each socket queues megabytes.
 */

import { limits } from '../config/limits.ts';
import type { ClusterSettings } from '../config/settings.ts';

/** For net.ipv4.tcp_notsent_lowat. It does not bound data in flight, so distant clients stay fast. */
export const unsentBytes = 32 * 1024;

/** Per MiB of `limits.nginxMiB`. A download takes about 200 kB, so these fill half of it. */
const downloadsPerMiB = 2.5;
/** A download takes a connection and a file, or two connections. Other requests need theirs, too. */
const maxPerWorker = limits.nofile / 8;

/**
 * A snapshot that this server lacks is relayed from another one. The kernel then also fills a receive
 * buffer, which NGINX cannot bound, and which often grows to megabytes.
 */
const downloadsPerRelay = 16;

/** For each worker of each node's NGINX. */
export function downloadLimits({ limits: { nginxMiB } }: Pick<ClusterSettings, 'limits'>) {
  const byMemory = Math.floor((nginxMiB * downloadsPerMiB) / limits.nginxWorkers);
  const perWorker = Math.min(byMemory, maxPerWorker);
  const relays = Math.floor(perWorker / downloadsPerRelay);
  return { perWorker, perAddress: Math.floor(perWorker / 4), relays };
}

/** On by default even in a cluster with former defaults, because it prevents crashes of NGINX. */
export const limitsUnsentData = ({ serving }: Pick<ClusterSettings, 'serving'>): boolean =>
  serving?.limitUnsentData ?? true;
