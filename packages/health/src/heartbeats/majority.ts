import { renameSync, writeFileSync } from 'node:fs';
import type { MajorityRecord } from '@krillmanager/supervisor/majority';
import { heartbeatTimeoutMs } from '@krillmanager/tasks';

/** A gap starts a new period, because the node may have been cut off or frozen during it. */
export function extendMajority(record: MajorityRecord | null, seenAt: number): MajorityRecord {
  const hasGap = record === null || seenAt - record.seenAt > heartbeatTimeoutMs;
  return { seenAt, since: hasGap ? seenAt : record.since };
}

/** Replaced as a whole, on a tmpfs, so that the write never waits for a disk. */
export function writeMajority(path: string, record: MajorityRecord): void {
  writeFileSync(`${path}.new`, JSON.stringify(record), { mode: 0o644 });
  renameSync(`${path}.new`, path);
}
