/** The baseline is the served snapshot. What an update removes is measured against it. */

import type { Offer } from '@krillmanager/rrdp/notification';
import { SourceError } from '@krillmanager/rrdp/source-error';
import { hasCode } from '../krillsync-error.ts';
import type { Setup } from '../setup.ts';
import { versionFiles } from '../update/rrdp-directory.ts';

/** Reads only both ends of the snapshot, so it can run before each update. */
export function hasBaseline(setup: Setup, served: Offer | undefined): boolean {
  try {
    if (served) versionFiles(setup, served.notification).requireSnapshotEnds();
    return served !== undefined;
  } catch (error) {
    if (error instanceof SourceError || hasCode(error, ['ENOENT'])) return false;
    throw error;
  }
}
