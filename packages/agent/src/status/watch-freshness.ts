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
import { isDrained, selfOf } from '@krillmanager/tasks';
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

/** Why krillsync cannot take an update, by its report. It reports a hold as an error of its source, too. */
export function syncProblemReader(served: Pick<Machine['served'], 'held'>) {
  // A parked hold explains no error: a follower reports none while it copies a peer that holds.
  const readHold = lastIfLate(() => served.held(), filesTimeoutMs);
  // A first read has no former answer to fall back on, so it must not wait for a stall.
  void readHold();
  return async ({ at, error, fault }: Readonly<Record<string, unknown>>) => {
    if (!isSyncAlive(at)) return 'krillsync does not run, or cannot write to its disk';
    if (typeof error !== 'string') return null;
    return fault !== 'local' && (await readHold()) !== null ? null : `krillsync fails: ${error}`;
  };
}

/** Connects step-aside.ts to the real node. It has its own timer, because the agent's loop waits for disks. */
export function watchFreshness(ports: FreshnessPorts) {
  const { view, serving, served, peers, warn } = ports;
  const readRsyncVersion = lastIfLate(served.rsync, filesTimeoutMs);
  void readRsyncVersion();
  const syncProblemIn = syncProblemReader(served);
  const { check, report, faults } = stepAside({
    ...ports,
    node: () => {
      const current = view();
      const self = current && selfOf(current);
      const settings = current?.localState.settings;
      return self && settings ? { self, settings } : null;
    },
    syncProblem: async () => syncProblemIn(await readSyncHealth()),
    askSelf: async () => {
      const current = view();
      if (current === null) return { answers: false, isSubstitute: false, version: null };
      const [sample, rsync] = await Promise.all([serving.poll(current), readRsyncVersion()]);
      const { session, serial } = sample.content;
      const rrdp: RepositoryVersion | null =
        session === null || serial === null ? null : { session, serial };
      // The rsync tree follows RRDP, so it is the older one.
      return {
        answers: isReached(sample),
        isSubstitute: isReady(sample) && !isDrained(current),
        version: rsync ?? rrdp,
      };
    },
    askPeer: peers.serving,
    applyRules: applyNftRules,
    monotonicMs,
  });

  const onError = (error: unknown) =>
    warn(`cannot tell whether this node is current: ${messageOf(error)}`);
  const timer = setInterval(withoutOverlap(check, onError), stepAsideEveryMs);
  return { report, faults, close: () => clearInterval(timer) };
}
