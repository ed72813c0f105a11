import { messageOf, type RepositoryVersion } from '@krillmanager/core';
import {
  type StepAsidePorts,
  stepAside,
  stepAsideEveryMs,
} from '@krillmanager/health/step-aside/step-aside';
import { withoutOverlap } from '@krillmanager/health/without-overlap';
import { applyNftRules, monotonicMs } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { lastIfLate } from '@krillmanager/peers/limit-answers';
import { every, isDrained, selfOf } from '@krillmanager/tasks';
import type { View } from '../reconcile/view.ts';
import { isReached, isReady } from './readiness.ts';
import { isSyncAlive } from './service-health.ts';
import { filesTimeoutMs, readSyncHealth, type ServingWatch } from './serving-watch.ts';

interface FreshnessPorts
  extends Pick<Machine, 'peers' | 'served'>,
    Pick<StepAsidePorts, 'actions' | 'isDiskStalled' | 'peerTable'> {
  readonly view: () => View | null;
  readonly serving: ServingWatch;
  readonly warn: (line: string) => void;
}

/**
 * Explains from krillsync's report why it cannot sync. An update held back on purpose is an error there, but not here.
 */
export function syncProblemReader(served: Pick<Machine['served'], 'held'>) {
  // Only this node's own hold counts. A peer's ("parked") hold causes no error while this node copies from that peer.
  const readHold = lastIfLate(() => served.held(), filesTimeoutMs);
  // A first read has no former answer to fall back on, so it must not wait for a stall.
  void readHold();
  return async ({ at, error, fault }: Readonly<Record<string, unknown>>) => {
    if (!isSyncAlive(at)) return 'krillsync does not run, or cannot write to its disk';
    if (typeof error !== 'string') return null;
    return fault !== 'local' && (await readHold()) !== null ? null : `krillsync fails: ${error}`;
  };
}

/**
 * Runs the check by which a node steps aside: it refuses clients while its content is stale and other nodes can serve.
 * The check has its own timer, because the agent's loop may wait for a disk.
 */
export function watchFreshness(ports: FreshnessPorts) {
  const { view, serving, served, peers, warn } = ports;
  const readRsyncVersion = lastIfLate(served.rsync, filesTimeoutMs);
  void readRsyncVersion();
  const syncProblemIn = syncProblemReader(served);
  const { check, report, faults } = stepAside({
    ...ports,
    node: () => {
      const nodeView = view();
      const self = nodeView && selfOf(nodeView);
      const settings = nodeView?.localState.settings;
      return self && settings ? { self, settings } : null;
    },
    syncProblem: async () => syncProblemIn(await readSyncHealth()),
    askSelf: async () => {
      const nodeView = view();
      if (nodeView === null) return { answers: false, isSubstitute: false, version: null };
      const [sample, rsync] = await Promise.all([serving.poll(nodeView), readRsyncVersion()]);
      const { session, serial } = sample.content;
      const rrdp: RepositoryVersion | null =
        session === null || serial === null ? null : { session, serial };
      // The rsync tree follows RRDP, so it is the older one.
      return {
        answers: isReached(sample),
        isSubstitute: isReady(sample) && !isDrained(nodeView),
        version: rsync ?? rrdp,
      };
    },
    askPeer: peers.serving,
    applyRules: applyNftRules,
    monotonicMs,
  });

  const onError = (error: unknown) =>
    warn(`cannot tell whether this node is current: ${messageOf(error)}`);
  return {
    report,
    faults,
    startTimer: () => every(stepAsideEveryMs, withoutOverlap(check, onError)),
  };
}
