import {
  type AuditRecord,
  auditEveryMs,
  auditRestMs,
  type Clock,
  type Fault,
  judgeAudit,
  minuteMs,
  noAudit,
  onVolume,
  readJson,
  type VolumeFiles,
} from '@krillmanager/core';
import { isFresh, periodic } from '../node/periodic.ts';
import { readRsyncVersion } from '../node/read-reports.ts';
import type { View } from '../node/view.ts';

interface AuditPorts {
  readonly files: VolumeFiles;
  readonly clock: Pick<Clock, 'now'>;
  /** Runs the command, which records its result. */
  readonly audit: () => Promise<unknown>;
  /** See `auditState`. */
  readonly state: () => Promise<string>;
}

/** What an audit depends on, apart from the time and from other repositories. */
export async function auditState(release: string): Promise<string> {
  const served = await readRsyncVersion();
  return `${release} ${served?.session} ${served?.serial}`;
}

/** Reads the last audit from the volume. The chosen agent also starts the next one. */
export function auditKeeper({ files, clock, audit, state }: AuditPorts) {
  const found = {
    record: null as AuditRecord | null,
    faults: [] as readonly Fault[],
    note: null as string | null,
  };

  const read = periodic(1000, clock.now, async () => {
    // While the volume is away, the last result stays, and shows its age.
    found.record = await readJson<AuditRecord>(files, onVolume.audit).catch(() => found.record);
    Object.assign(found, judgeAudit(found.record ?? noAudit, clock.now()));
  });

  let [lookedAtMs, startedAtMs] = [clock.now(), Number.NEGATIVE_INFINITY];
  const runIfDue = periodic(5000, clock.now, async () => {
    const record = found.record ?? noAudit;
    const agoMs = clock.now() - record.triedAtMs;
    // The command may die before it has recorded anything.
    if (
      isFresh(agoMs, auditRestMs(record)) ||
      isFresh(clock.now() - startedAtMs, auditRestMs(record))
    )
      return;
    const isOpen = record.failure !== null || record.summary?.pending !== 0;
    // Other repositories may mend a problem at any time, but they are not asked more often.
    const everyMs = isOpen || record.faults.length > 0 ? 2 * minuteMs : auditEveryMs;
    if (isFresh(agoMs, everyMs) && record.state === (await state())) return;
    startedAtMs = clock.now();
    await audit().catch(() => undefined);
  });

  const look = async ({ volume, memory }: View, isChosen: boolean): Promise<void> => {
    if (volume !== null) await read();
    const runs = volume !== null && memory.serving !== null && memory.settings?.stopped !== true;
    // Krill and krillsync get some time after a start.
    if (!runs) lookedAtMs = clock.now();
    else if (isChosen && !isFresh(clock.now() - lookedAtMs, settlesMs)) await runIfDue();
  };
  return Object.assign(found, { look });
}

const settlesMs = 20_000;
