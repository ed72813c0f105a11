import { type ReissueRecord, reissueSchema } from '@krillmanager/core';
import { writeDurably } from '@krillmanager/host';
import { raiseAnchor } from '@krillmanager/krill-data';
import type { KrillPaths } from '../paths.ts';
import { readVolumeRecord } from '../records.ts';
import { StartRefusal } from '../refusal.ts';

export async function readReissue(paths: KrillPaths): Promise<ReissueRecord> {
  try {
    return (await readVolumeRecord(paths.reissue, reissueSchema)) ?? { because: null, order: null };
  } catch (error) {
    // One reissue too many does no harm, and replaces the damaged record.
    if (error instanceof StartRefusal) return { because: 'boot', order: null };
    throw error;
  }
}

export const writeReissue = (paths: KrillPaths, record: ReissueRecord, signal: AbortSignal) =>
  writeDurably(paths.reissue, JSON.stringify(record), { mode: 0o600, signal });

/**
 * Nothing shows whether servers that were down have been reverted to a snapshot. So an RRDP session
 * begins, and the CAs reissue. Call it with the locks held, before Krill answers.
 * @param doubt why no witness rules out a revert
 */
export async function recordColdStart(
  paths: KrillPaths,
  doubt: string,
  signal: AbortSignal,
): Promise<void> {
  const record = await readReissue(paths);
  const because = record.because ?? 'boot';
  await writeReissue(paths, { ...record, because, needsSession: true, doubt }, signal);
  await raiseAnchor(paths.data, Date.now(), signal);
}
