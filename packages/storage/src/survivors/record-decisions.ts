/**
 * Stores on each running brick (survivor) what a repair has decided, before it acts on it.
 *
 * Invariant: a repair that finds an interrupted one needs no more evidence than that one had.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Ip, onVolume } from '@krillmanager/core';
import { areaOf, isExpendable, isScratch } from '../brick/name-kinds.ts';
import type { RepairRecord } from '../brick/repair-record.ts';
import type { ChangeBrick } from './change-survivors.ts';
import type { AreaRepair, RepairPlan } from './plan-repair.ts';
import { agreementOf } from './stale-marks.ts';
import type { Bricks } from './survivor.ts';

export const isReissueDue = ({ survivors }: Bricks): boolean =>
  survivors.some(({ record }) => record.isReissueDue);

export const isUnfinished = (bricks: Bricks): boolean =>
  isReissueDue(bricks) || bricks.survivors.some(({ record }) => record.droppedGfids.length > 0);

export async function updateRecords(
  { survivors }: Bricks,
  update: Partial<RepairRecord>,
  change: ChangeBrick,
): Promise<void> {
  for (const { node, record: formerRecord } of survivors) {
    const record = { ...formerRecord, ...update };
    if (!isDeepStrictEqual(record, formerRecord)) await change(node, { marks: [], record });
  }
}

/**
 * The fields to clear, because this plan shows that their work is finished. The agreement is stored
 * before the marks that it makes stale are removed.
 */
export function recordOfProgress(
  bricks: Bricks,
  { isAgreed, isKrillEqual, doubts, outdatedPaths }: RepairPlan,
  atMs: number,
): Partial<RepairRecord> {
  const isKrillDone =
    isKrillEqual &&
    doubts.every(({ path, cause }) => cause === 'corrupt' || areaOf(path) !== onVolume.krill);
  return {
    ...(isKrillDone && { isReissueDue: false }),
    ...(isAgreed && { droppedGfids: [] }),
    ...(isAgreed && outdatedPaths.length > 0 && { agreement: agreementOf(bricks, atMs) }),
  };
}

/** @returns whether Krill has to reissue its manifests, because its data may go back (docs/adr/0035) */
export async function recordRepairs(
  bricks: Bricks,
  repairs: readonly AreaRepair[],
  from: Ip | undefined,
  change: ChangeBrick,
): Promise<boolean> {
  if (repairs.length === 0) return false;
  const { survivors, absent } = bricks;
  const barredNodes = [...absent.keys()];
  // Accepted changes are given up. A new generation keeps the absent bricks offline, because they may have them.
  if (repairs.some(({ losesChanges }) => losesChanges)) {
    const number = 1 + Math.max(...survivors.map(({ generation }) => generation.number));
    for (const { node } of survivors)
      await change(node, { marks: [], generation: { number, barredNodes } });
  }
  // The GFIDs (file ids) that a sink will lose, where the source has nothing, a directory or an empty file.
  const droppedGfids = repairs
    .flatMap(({ differences }) => differences)
    .filter(({ wanted, found }) => !wanted?.size && wanted?.gfid !== found?.gfid)
    .filter(({ path }) => !isExpendable(path) && !isScratch(path))
    .flatMap(({ found }) => found?.gfid ?? []);
  const update = {
    droppedGfids: [
      ...new Set([...survivors.flatMap(({ record }) => record.droppedGfids), ...droppedGfids]),
    ],
    isReissueDue:
      isReissueDue(bricks) ||
      (from !== undefined && repairs.some(({ area }) => area === onVolume.krill)),
  };
  await updateRecords(bricks, update, change);
  return update.isReissueDue;
}
