import type { HostFiles } from '@krillmanager/core';
import { loadMembership } from '@krillmanager/host';
import { isBarred } from '../brick/generation.ts';
import { type ChangeBrick, clearStaleMarks } from './change-survivors.ts';
import type { RunningBricks, SurvivorPorts } from './running-bricks.ts';
import { findStaleMarks, withoutStaleMarks } from './stale-marks.ts';
import { type Bricks, disputedFiles, type Survivor, survivorOf } from './survivor.ts';

export interface SurveyPorts {
  readonly local: HostFiles;
  readonly survivors: SurvivorPorts;
}

/**
 * Lists each running brick, and checks the content of the files in which they differ. It leaves out stale marks:
 * heal attributes by which a returned brick still blames one that was repaired in its absence.
 * @param change also clears the stale marks on the bricks. That needs no lock, and they may be why the
 * volume refuses a lock
 * @returns null if these bricks are not to be repaired from each other
 */
export async function surveyBricks(
  { local, survivors: ports }: SurveyPorts,
  { running, absent }: RunningBricks,
  change: ChangeBrick | null,
): Promise<Bricks | null> {
  const { settings } = await loadMembership(local);
  const connectionCounts = await Promise.all(running.keys().map(ports.countConnected));
  // Only a link has failed. The node that reaches all bricks heals them.
  if (Math.max(...connectionCounts) > running.size) return null;
  const survivors = await Promise.all(
    [...running].map(async ([node, id]) => {
      const isArbiter = node === settings.storage.arbiter;
      return survivorOf(await ports.list(node, false), { node, id, isArbiter });
    }),
  );
  if (hasBarredBrick(survivors)) return null;
  const dataBricks = survivors.filter(({ isArbiter }) => !isArbiter);
  const damagedPaths = await Promise.all(
    dataBricks.map((brick) => ports.findDamaged(brick.node, disputedFiles(brick, dataBricks))),
  );
  for (const [at, brick] of dataBricks.entries()) brick.damagedPaths = new Set(damagedPaths[at]);
  const staleMarks = findStaleMarks(survivors);
  if (change !== null) await clearStaleMarks(staleMarks, change);
  return { absent, survivors: survivors.map((brick) => withoutStaleMarks(brick, staleMarks)) };
}

const hasBarredBrick = (survivors: readonly Survivor[]): boolean =>
  survivors.some(({ node, generation }) =>
    survivors.some((other) => isBarred(node, generation, other.generation)),
  );
