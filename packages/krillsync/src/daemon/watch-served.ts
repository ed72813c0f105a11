import { join } from 'node:path';
import { type Validity, validityOf } from '../checks/validity.ts';
import { validityEveryMs, verifyEveryMs } from '../limits.ts';
import type { Setup } from '../setup.ts';
import { directorySource } from '../source/directory-source.ts';
import { listModules } from '../source/list-modules.ts';
import { currentTree } from '../tree/rsync-directory.ts';
import { readServed } from '../update/rrdp-directory.ts';
import type { HealthKeeper } from './health-keeper.ts';

interface ServedOptions {
  readonly monotonicMs: () => number;
  validityFound?(validity: Validity | undefined): void;
}

/** The checks that read the served files for health.json. Each one does nothing until it is due. */
export function servedChecks(setup: Setup, options: ServedOptions, health: HealthKeeper) {
  const { notification, rsync, log, stop, now } = setup;
  const { monotonicMs } = options;
  /** When the manifests were last read, by the monotonic clock. */
  let validityFoundAt = -Infinity;
  let listing = { version: '', notBefore: -Infinity };

  /** This reads every manifest, so it does not run with each update. */
  const findValidity = async (): Promise<void> => {
    // Without a valid manifest, it checks more often, so that the first one is reported soon.
    const isValid = Date.parse(health.current().expiresAt ?? '') >= now();
    const elapsedMs = monotonicMs();
    const everyMs = isValid ? validityEveryMs : verifyEveryMs;
    if (!rsync || elapsedMs - validityFoundAt < everyMs) return;
    const tree = currentTree(rsync.dir);
    if (tree === undefined) return;
    validityFoundAt = elapsedMs;
    const validity = await validityOf(join(rsync.dir, tree), now() / 1000, stop);
    health.noteValidity(validity);
    options.validityFound?.(validity);
  };

  /** This reads the whole snapshot, so it may run for 1 % of the time at most. */
  const findModules = async (): Promise<void> => {
    const { session, serial } = health.current();
    const [version, beganMs] = [`${session} ${serial}`, monotonicMs()];
    if (!setup.listsModules || version === listing.version || beganMs < listing.notBefore) return;
    const snapshot = readServed(setup.rrdpDir, notification, log)?.notification.snapshot;
    listing = { version, notBefore: beganMs };
    if (snapshot === undefined) return;
    const modules = await listModules(directorySource(setup.rrdpDir), snapshot);
    listing.notBefore += 100 * (monotonicMs() - beganMs);
    health.noteModules(modules);
  };

  return {
    findValidity,
    findModules,
    /** Makes `findValidity` due. */
    forgetValidity: (): void => {
      validityFoundAt = -Infinity;
    },
  };
}
