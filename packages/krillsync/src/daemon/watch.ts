import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { parkHold, resumeHold } from '../checks/hold-files.ts';
import type { Validity } from '../checks/validity.ts';
import { makeDirectories } from '../durable.ts';
import { type ErrorKind, kindOf, messageOf } from '../krillsync-error.ts';
import { healthEveryMs, pollJitter, timerMaxSeconds } from '../limits.ts';
import type { Setup } from '../setup.ts';
import type { UpdateResult } from '../update/apply-update.ts';
import { healthKeeper } from './health-keeper.ts';
import { servedChecks } from './watch-served.ts';
import { sourceChecks } from './watch-source.ts';

export interface WatchOptions {
  readonly pollMs: number;
  /** A monotonic clock for intervals. By default that of this process. */
  readonly monotonicMs?: () => number;
  /** Gets a function that starts a complete check at once. */
  onCheckAgain?(ask: () => void): unknown;
  updated?(result: UpdateResult, seconds: number): void;
  /** Clients get an interim version, or that of a peer. */
  otherVersionServed?(): void;
  failed?(fault: ErrorKind, message: string): void;
  validityFound?(validity: Validity | undefined): void;
  seen?(): void;
}

/**
 * Updates whenever the source's notification changes, until `setup.stop` is aborted. A fault of the
 * source or of this machine is logged once when it begins and once when it ends.
 */
export async function watch(setup: Setup, options: WatchOptions): Promise<void> {
  makeDirectories(setup.stateDir);
  (setup.followsPeers ? parkHold : resumeHold)(setup.stateDir);
  const { stop } = setup;
  const { pollMs, monotonicMs = () => performance.now() } = options;
  const health = healthKeeper(setup);
  const served = servedChecks(setup, { ...options, monotonicMs }, health);
  const onOtherVersion = (version: Version): void => {
    health.noteOtherVersion(version);
    served.forgetValidity();
    options.otherVersionServed?.();
  };
  const source = sourceChecks(setup, { ...options, monotonicMs, onOtherVersion }, health);
  const onFailure = (error: unknown): void => {
    const [fault, message] = [kindOf(error), messageOf(error)];
    options.failed?.(fault, message);
    health.noteFailure(fault, message);
  };

  // The validity is checked even without updates, because the served objects grow older.
  const checks = [source.checkSource, source.catchUp, served.findModules, served.findValidity];
  let pause = new AbortController();
  const endPause = (): void => pause.abort();
  const run = async (): Promise<void> => {
    health.report();
    while (!stop.aborted) {
      // Created before the check, so that a request during the check skips the next pause.
      pause = new AbortController();
      for (const check of checks) await check().catch((error) => stop.aborted || onFailure(error));
      // Jitter, so that the nodes of a cluster do not read the disk at the same instant.
      const ms = pollMs * (1 + (Math.random() * 2 - 1) * pollJitter);
      const { signal } = pause;
      await sleep(Math.min(ms, timerMaxSeconds * 1000), undefined, { signal }).catch(() => {});
    }
  };

  options.onCheckAgain?.(() => {
    source.askAgain();
    endPause();
  });
  setup.source.onChange?.(endPause);
  const heartbeat = setInterval(health.report, healthEveryMs);
  try {
    // A hanging read from a network file system must not prevent the exit.
    await Promise.race([run(), once(stop, 'abort')]);
  } finally {
    clearInterval(heartbeat);
    endPause();
    health.report();
  }
}
