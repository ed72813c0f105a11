import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { onVolume } from '../config/paths.ts';
import type { RecordFiles } from './read-record.ts';
import { readRecord } from './read-record.ts';

/**
 * The records by which Krill's supervisor decides whether all CAs must reissue their manifests. That is needed if the
 * clock was ahead, or if Krill's data may have been reverted, e.g. to a VM snapshot. A witness is another node that has
 * stayed up since Krill last answered, and so can rule out a revert. An order comes from `krillmanager reissue`.
 */

/** `awaited`: not synchronised yet, shortly after a boot. `unmanaged`: no time service runs. */
export type ClockState = 'synchronised' | 'awaited' | 'unsynchronised' | 'unmanaged';

export type ClockReport = RecordOf<typeof clockReportSchema>;
export const clockReportSchema = recordOf(() => ({
  state: field.word<ClockState>(),
  /** Wall clock minus monotonic clock. If that has changed, the clock has jumped since this report. */
  offsetMs: field.number,
}));

/** For this long after a boot, Krill waits for the time service. */
export const clockAwaitedMs = 180_000;

export const hasClockJumped = (offsetMs: number, formerOffsetMs: number): boolean =>
  Math.abs(offsetMs - formerOffsetMs) > 10_000;

/** What the agent of a node that has not seen Krill has learnt from the other nodes. */
export type WitnessReport = RecordOf<typeof witnessReportSchema>;
export const witnessReportSchema = recordOf(() => ({
  /** By the monotonic clock, before the first question. */
  askedAtMs: field.number,
  /** Why Krill's data may have been reverted; null if the witnesses rule that out. */
  doubt: field.textOrNull,
}));

/** The doubt if every node has booted since Krill last answered. No later answer can remove it. */
export const allNodesWereDown = 'all nodes were down';

export type ReissueOrder = RecordOf<typeof reissueOrderSchema>;
export const reissueOrderSchema = recordOf(() => ({
  id: field.text,
  /** By the clock that the operator has confirmed. */
  atMs: field.number,
}));

export type ReissueRecord = RecordOf<typeof reissueSchema>;
export const reissueSchema = recordOf(() => ({
  /** Why all CAs have to reissue; null if they need not. */
  because: field.word<'boot' | 'clock' | 'order'>().nullable(),
  /** The id of the last order that has begun. */
  order: field.textOrNull,
  /** Krill's data may have been reverted, and no RRDP session has begun since. */
  needsSession: field.flag.optional().catch(true),
  /** With `because: "boot"`: why the data may have been reverted. Events quote this text. */
  doubt: field.orUnknown(field.text),
}));

/** The id of the last order that has begun. The supervisor replaces a damaged record. */
export const readReissued = async (files: RecordFiles): Promise<string | null> =>
  (await readRecord(files, onVolume.reissue, reissueSchema).catch(() => null))?.order ?? null;

/** A reissue covers 100 CAs per 5 min, Krill's own interval for manifests. Many more would block Krill for minutes. */
export const reissuePace = { cas: 100, everyMs: 300_000 } as const;
