import { renameSync, writeFileSync } from 'node:fs';
import { seenWithinMs } from './peer-table.ts';

/** When a majority of the nodes was seen, by the machine's monotonic clock in milliseconds. */
export interface MajorityRecord {
  readonly seenAt: number;
  /** The start of the period without a gap that counts as a loss of the majority. */
  readonly since: number;
  /** The cluster has no other node, so no other Krill can start. */
  readonly alone?: true;
}

/** A gap starts a new period, because the node may have been cut off or frozen during it. */
export function prolonged(record: MajorityRecord | null, seenAt: number): MajorityRecord {
  if (record === null || seenAt - record.seenAt > seenWithinMs) return { seenAt, since: seenAt };
  return { seenAt, since: record.since };
}

/** Replaced as a whole, on a tmpfs, so that the write never waits for a disk. */
export function writeMajority(path: string, record: MajorityRecord): void {
  writeFileSync(`${path}.new`, JSON.stringify(record), { mode: 0o644 });
  renameSync(`${path}.new`, path);
}

/** @throws Error if the text is not such a record. */
export function parseMajority(text: string): MajorityRecord {
  const { seenAt, since, alone } = JSON.parse(text) as Partial<MajorityRecord>;
  if (typeof seenAt !== 'number' || typeof since !== 'number') throw new Error('no such record');
  return { seenAt, since, ...(alone === true && { alone }) };
}
