import { field, recordOf } from '../base/record-schema.ts';
import { onVolume } from '../config/paths.ts';
import type { RecordFiles } from './read-record.ts';
import { readRecord } from './read-record.ts';

/** `awaited`: not synchronised yet, shortly after a boot. `unmanaged`: no time service runs. */
export type ClockState = 'synchronised' | 'awaited' | 'unsynchronised' | 'unmanaged';

export interface ClockReport {
  readonly state: ClockState;
  /** Wall clock minus monotonic clock. If that has changed, the clock has jumped since this report. */
  readonly offsetMs: number;
}

export const clockReportSchema = recordOf<ClockReport>(() => ({
  state: field.text,
  offsetMs: field.number,
}));

/** For this long after a boot, Krill waits for the time service. */
export const clockAwaitedMs = 180_000;

export const hasClockJumped = (offsetMs: number, formerOffsetMs: number): boolean =>
  Math.abs(offsetMs - formerOffsetMs) > 10_000;

/** What the agent of a node that has not seen Krill has learnt from the other nodes. */
export interface WitnessReport {
  /** By the monotonic clock, before the first question. */
  readonly askedAtMs: number;
  /** Why Krill's data may have been reverted; null if the witnesses rule that out. */
  readonly doubt: string | null;
}

export const witnessReportSchema = recordOf<WitnessReport>(() => ({
  askedAtMs: field.number,
  doubt: field.textOrNull,
}));

/** The doubt if every node has booted since Krill last answered. No later answer can remove it. */
export const allNodesWereDown = 'all nodes were down';

export interface ReissueOrder {
  readonly id: string;
  /** By the clock that the operator has confirmed. */
  readonly atMs: number;
}

export const reissueOrderSchema = recordOf<ReissueOrder>(() => ({
  id: field.text,
  atMs: field.number,
}));

export interface ReissueRecord {
  /** Why all CAs have to reissue; null if they need not. */
  readonly because: 'boot' | 'clock' | 'order' | null;
  /** The id of the last order that has begun. */
  readonly order: string | null;
  /** Krill's data may have been reverted, and no RRDP session has begun since. */
  readonly needsSession?: boolean;
  /** What events give as the reason for `boot`. Since 1.5.0. */
  readonly doubt?: string | undefined;
}

export const reissueSchema = recordOf<ReissueRecord>(() => ({
  because: field.textOrNull,
  order: field.textOrNull,
}));

/** The id of the last order that has begun. The supervisor replaces a damaged record. */
export const readReissued = async (files: RecordFiles): Promise<string | null> =>
  (await readRecord(files, onVolume.reissue, reissueSchema).catch(() => null))?.order ?? null;

/** Krill's own round of manifests has this interval. With many more CAs, it would not answer for minutes. */
export const reissuePace = { cas: 100, everyMs: 300_000 } as const;
