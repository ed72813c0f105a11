import { failingStrain, messageOf, type RepositoryVersion, type Strain } from '@krillmanager/core';
import { applyShutOut, monotonicMs } from '@krillmanager/host';
import { lastIfLate } from '@krillmanager/peers/limit-answers';
import { isDrained, selfOf } from '@krillmanager/tasks';
import type { Machine } from '../machine/machine.ts';
import type { View } from '../reconcile/view.ts';
import { isReached, isReady } from './node-status.ts';
import { isSyncAlive } from './service-health.ts';
import { filesWithinMs, readSyncHealth, type ServingWatch } from './serving-watch.ts';
import { stepAside, stepAsideEveryMs } from './step-aside.ts';

interface FreshnessPorts extends Pick<Machine, 'peers' | 'served'> {
  readonly view: () => View | null;
  readonly serving: ServingWatch;
  /** Of the disk from which this node serves. */
  readonly diskStrain: () => Strain;
  readonly warn: (line: string) => void;
}

/** Connects step-aside.ts to the real node. It has its own timer, because the agent's loop waits for disks. */
export function watchFreshness({ view, serving, served, peers, diskStrain, warn }: FreshnessPorts) {
  const readRsyncVersion = lastIfLate(served.rsync, filesWithinMs);
  const isDiskStalled = (): boolean => diskStrain() >= failingStrain / 2;
  const { check, report, faults } = stepAside({
    node: () => {
      const current = view();
      const self = current && selfOf(current);
      const settings = current?.memory.settings;
      return self && settings ? { self, settings } : null;
    },
    isDiskStalled,
    syncProblem: async () => {
      const { at, error } = await readSyncHealth();
      if (typeof error === 'string') return `krillsync fails: ${error}`;
      return isSyncAlive(at) ? null : 'krillsync does not run, or cannot write to its disk';
    },
    askSelf: async () => {
      const current = view();
      if (current === null) return { answers: false, isSubstitute: false, version: null };
      const [found, rsync] = await Promise.all([serving.look(current), readRsyncVersion()]);
      const { session, serial } = found.content;
      const rrdp: RepositoryVersion | null =
        session === null || serial === null ? null : { session, serial };
      // The rsync tree follows RRDP, so it is the older one.
      return {
        answers: isReached(found),
        isSubstitute: isReady(found) && !isDrained(current),
        version: rsync ?? rrdp,
      };
    },
    askPeer: peers.serving,
    applyRules: applyShutOut,
    monotonicMs,
    warn,
  });

  // A first read has no former answer to fall back on, so it must not wait for a stall.
  void readRsyncVersion();
  let isChecking = false;
  const timer = setInterval(() => {
    if (isChecking) return;
    isChecking = true;
    void check()
      .catch((error: unknown) =>
        warn(`cannot tell whether this node is current: ${messageOf(error)}`),
      )
      .finally(() => {
        isChecking = false;
      });
  }, stepAsideEveryMs);
  return { report, faults, isDiskStalled, close: () => clearInterval(timer) };
}
