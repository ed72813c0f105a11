/**
 * Gives a node without a baseline (a served snapshot to measure removals against) the content of its peers. It then
 * judges the source's offer as they do. Otherwise it would publish an update that they hold back as a large removal.
 *
 * Invariant: the node publishes without a baseline only if no peer has content, or if for
 * `maxSilenceMs` no peer has given its content, reported a hold or refused this node's address.
 */

import { rmSync } from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { SourceError } from '@krillmanager/rrdp/source-error';
import { resumeHold } from '../checks/hold-files.ts';
import { NoPeerAnswers } from '../krillsync-error.ts';
import { followLimits } from '../limits.ts';
import type { HoldPeers, Setup } from '../setup.ts';
import { readServed } from '../update/rrdp-directory.ts';
import { type FollowOptions, followPeers } from './follow-peers.ts';

/** @param nodes the addresses of all nodes. This server's own is not asked. */
export function holdPeers(
  nodes: readonly string[],
  options: FollowOptions,
  monotonicMs = () => performance.now(),
): HoldPeers {
  const silence = silenceTimer(monotonicMs);
  /** Kept from one attempt to the next, because it remembers which peers have held an update. */
  let peers: ReturnType<typeof followPeers> | undefined;

  const attempt: HoldPeers['copy'] = async (setup, follow) => {
    peers ??= followPeers(nodes.filter(isOfOtherServer), { ...options, nodes, acceptsAny: true });
    const { source, barrier, isHeldByPeer } = peers;
    const beganMs = monotonicMs();
    removeDamagedSnapshot(setup);
    try {
      return await follow({ ...setup, source, barrier, maxRemoval: undefined });
    } catch (error) {
      if (!(error instanceof SourceError)) throw error;
      const statuses = error instanceof NoPeerAnswers ? error.statuses : undefined;
      // No peer has content, as in a new cluster.
      if (statuses?.every((status) => status === 404)) return undefined;
      // A peer answers 403 until `init` has given it the list with this node.
      if (isHeldByPeer() || statuses?.includes(403)) silence.reset();
      else if (silence.measure(beganMs) >= followLimits.maxSilenceMs) {
        setup.log.warn(`publishing without a check for a large removal: ${error.message}`);
        return undefined;
      }
      error.message = `nothing is served yet, because the peers may hold an update: ${error.message}`;
      throw error;
    } finally {
      // The copy has parked the peer's record, as it does on a node without the volume.
      resumeHold(setup.stateDir);
    }
  };

  return {
    async copy(setup, follow) {
      const version = await attempt(setup, follow);
      peers = undefined;
      silence.reset();
      return version;
    },
  };
}

const isOfOtherServer = (address: string): boolean =>
  !Object.values(os.networkInterfaces())
    .flat()
    .some((entry) => entry?.address === address);

/** A file with the right size counts as intact, and would not be copied. */
function removeDamagedSnapshot({ rrdpDir, notification, log }: Setup): void {
  const snapshot = readServed(rrdpDir, notification, log)?.notification.snapshot;
  if (snapshot) rmSync(join(rrdpDir, snapshot.path), { force: true });
}

/**
 * Measures how long the peers have been silent. Time without attempts does not count: the peers may
 * return together with the source.
 */
function silenceTimer(monotonicMs: () => number) {
  let [sinceMs, lastMs] = [0, -Infinity];
  return {
    reset: (): void => {
      lastMs = -Infinity;
    },
    /** Call it after a failed attempt. @returns for how long the attempts have failed, in ms */
    measure: (beganMs: number): number => {
      const nowMs = monotonicMs();
      if (beganMs - lastMs > followLimits.maxSilenceMs) sinceMs = nowMs;
      lastMs = nowMs;
      return nowMs - sinceMs;
    },
  };
}
