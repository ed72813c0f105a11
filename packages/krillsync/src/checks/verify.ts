/** Verifies that the served RRDP files and the rsync tree are intact ("sound"), and repairs them. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { compressedSuffix } from '@krillmanager/rrdp/uri';
import { textLog } from '../command/log.ts';
import type { Setup } from '../setup.ts';
import { currentTree } from '../tree/rsync-directory.ts';
import type { UpdateResult } from '../update/apply-update.ts';
import { readServed } from '../update/rrdp-directory.ts';
import { clearStaging } from '../update/staging.ts';
import { readState, writeState } from '../update/state.ts';
import { update } from '../update/update.ts';
import { findRrdpFaults } from './find-rrdp-faults.ts';
import { findTreeFaults } from './find-tree-faults.ts';

export interface VerifyResult {
  readonly result: 'sound' | 'not sound';
  /** The session and the serial are null if the notification is missing or damaged. */
  readonly session: string | null;
  readonly serial: number | null;
  /** Messages for the operator, at most the first hundred. */
  readonly faults: readonly string[];
  /** Faulty files, by their paths below the RRDP directory. */
  readonly files: readonly string[];
  /** Also true if the tree was not checked, e.g. for lack of an intact snapshot. */
  readonly isTreeSound: boolean;
}

const faultsMaxCount = 100;

/**
 * Compares all served files, byte for byte, with the notification. If a fault is found but a daemon
 * has updated the files meanwhile, everything is compared once more.
 */
export async function verify(setup: Setup): Promise<VerifyResult> {
  const fingerprint = servedFingerprint(setup);
  const result = await verifyOnce(setup);
  return result.result === 'sound' || servedFingerprint(setup) === fingerprint
    ? result
    : verifyOnce(setup);
}

const silentLog = textLog({ write() {} }, 'silent');

/** A value that changes whenever clients get another version. */
function servedFingerprint({ rrdpDir, rsync, notification }: Setup): string {
  const bytes = readServed(rrdpDir, notification, silentLog)?.bytes.toString('latin1');
  return `${rsync && currentTree(rsync.dir)} ${bytes}`;
}

async function verifyOnce(setup: Setup): Promise<VerifyResult> {
  const { rrdpDir, rsync, notification, log } = setup;
  const served = readServed(rrdpDir, notification, log)?.notification;
  if (!served) {
    const faults = [`${join(rrdpDir, notification.fileName)} is missing or damaged`];
    const details = { session: null, serial: null, faults, files: [], isTreeSound: true };
    return { result: 'not sound', ...details };
  }
  const rrdpFaults = await findRrdpFaults(setup, served);
  const isSnapshotIntact = !rrdpFaults.has(served.snapshot.path);
  const treeFaults = rsync && isSnapshotIntact ? await findTreeFaults(setup, rsync, served) : [];
  const allFaults = [...rrdpFaults.values(), ...treeFaults];
  return {
    result: allFaults.length === 0 ? 'sound' : 'not sound',
    session: served.session,
    serial: served.serial,
    faults: allFaults.slice(0, faultsMaxCount),
    files: [...rrdpFaults.keys()],
    isTreeSound: treeFaults.length === 0,
  };
}

/** Drops the faulty files and the faulty tree from the stored state, so that an update makes them again. */
export async function repair(
  setup: Setup,
  { files: faultyPaths, isTreeSound }: Pick<VerifyResult, 'files' | 'isTreeSound'>,
): Promise<UpdateResult> {
  const state = readState(setup.stateDir);
  // After a crash, the staging directory may contain the faulty file itself.
  clearStaging(setup.rrdpDir);
  // The next compression makes new copies. Until then, clients get the original file.
  const gzipPaths = faultyPaths.filter((path) => path.endsWith(compressedSuffix));
  for (const path of gzipPaths) rmSync(join(setup.rrdpDir, path), { force: true });
  const files = new Map([...state.files].filter(([path]) => !faultyPaths.includes(path)));
  const trees = new Map(state.trees);
  if (setup.rsync && !isTreeSound) trees.delete(currentTree(setup.rsync.dir) ?? '');
  writeState(setup.stateDir, { ...state, files, trees });
  return update(setup);
}
