/*
 * Decides when this node sends heartbeats. Each node has a marker file in a shared directory, and a beat changes its
 * counter to show that the node is alive. A peer list, from another program, shows the same without a write.
 *
 * Invariant: each node learns of every other live node, from its list or from beats. A node whose list
 * may be incomplete asks for beats, and all nodes beat while one asks. So a missing or incomplete list
 * costs writes, but no node is overlooked.
 */
import { peerBeatMs, peerLiveMs } from '../limits.ts';
import { readRenewed } from '../poll-hints.ts';
import { isMarkerName, type Marker } from './marker-directory.ts';

/** @returns undefined if the file is missing, or its writer has stopped renewing it. */
export const readPeerList = (file: string): readonly string[] | undefined =>
  readRenewed(file)?.split('\n').filter(isMarkerName);

interface Observation {
  readonly name: string;
  readonly markers: readonly Marker[];
  readonly listed: readonly string[] | undefined;
  readonly isWaiting: boolean;
}

/** Only a node that asks makes others beat. Otherwise two nodes would answer each other for ever. */
export type BeatMode = 'ask' | 'answer' | 'rest';

/** Long enough for a busy node to see the question, and for its answer to be seen. */
const askMs = 2 * peerLiveMs;
/** After a heal, an old name may hide the current marker of a node until its next change. */
const longWaitMs = 2 * peerBeatMs;

/** Call the returned function after each listing of the directory, with milliseconds of a monotonic clock. */
export function beatSchedule() {
  const peers = new Map<string, { readonly marker: Marker; readonly aliveAt: number }>();
  let listedAt = -Infinity;
  let joinedAt = 0;
  let idleAt = 0;
  return ({ name, markers, listed, isWaiting }: Observation, now: number): BeatMode => {
    // After a start or an absence, this node is not yet in the lists of the others.
    if (now - listedAt >= peerLiveMs) joinedAt = now;
    listedAt = now;
    if (!isWaiting) idleAt = now;
    for (const marker of markers.filter((each) => each.name !== name)) {
      const hasMoved = peers.get(marker.name)?.marker.counter !== marker.counter;
      if (hasMoved || listed?.includes(marker.name))
        peers.set(marker.name, { marker, aliveAt: now });
    }
    // If our own name is listed as a peer, another server may use it. Beats reveal that.
    if (listed === undefined || listed.includes(name)) return 'ask';
    if (now - joinedAt < askMs || now - idleAt > longWaitMs) return 'ask';
    const recentPeers = [...peers.values()].filter(({ aliveAt }) => now - aliveAt < askMs);
    if (recentPeers.some(({ marker }) => !listed.includes(marker.name))) return 'ask';
    return recentPeers.every(({ marker }) => marker.needsNoBeats) ? 'rest' : 'answer';
  };
}
