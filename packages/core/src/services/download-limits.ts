/**
 * How many snapshots a node sends at once. A download keeps its memory as long as it lasts, in NGINX and
 * in its socket, and cgroup v2 charges both to the container.
 *
 * Invariant: the downloads take half of `limits.nginxMiB` at most, so they fit beside full spools. That
 * needs the kernel's bound on unsent data, without which each socket queues megabytes.
 */
import type { ClusterSettings } from '../model/cluster.ts';
import { limits } from './limits.ts';

/** For net.ipv4.tcp_notsent_lowat. It does not bound data in flight, so distant clients stay fast. */
export const unsentBytes = 32 * 1024;

/** About 200 kB for each. */
const downloadsPerMiB = 2.5;
/** A download takes a connection and a file, or two connections. Other requests need theirs, too. */
const maxPerWorker = limits.nofile / 8;

/** For each worker of each node's NGINX. */
export function downloadLimits({ limits: { nginxMiB } }: Pick<ClusterSettings, 'limits'>) {
  const byMemory = Math.floor((nginxMiB * downloadsPerMiB) / limits.nginxWorkers);
  const perWorker = Math.min(byMemory, maxPerWorker);
  return { perWorker, perAddress: Math.floor(perWorker / 4) };
}

/** This prevents crashes, so it is on in upgraded clusters, too. */
export const limitsUnsentData = ({ serving }: Pick<ClusterSettings, 'serving'>): boolean =>
  serving?.limitUnsentData ?? true;
