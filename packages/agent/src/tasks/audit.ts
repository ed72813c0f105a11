import {
  auditEveryMs,
  auditRestMs,
  auditSchema,
  hourMs,
  judgeAudit,
  membersOnly,
  minuteMs,
  noAudit,
  onVolume,
  readRecord,
} from '@krillmanager/core';
import { auditState } from '@krillmanager/node/read-reports';
import { isRunning } from '../reconcile/view.ts';
import type { Task } from './task.ts';
import type { TaskPorts } from './task-ports.ts';

type AuditPorts = Pick<
  TaskPorts,
  'files' | 'clock' | 'audit' | 'served' | 'release' | 'link' | 'shared'
>;

/** Every agent reads the last audit from the volume. One of them starts the next. */
export function auditTasks(ports: AuditPorts): readonly Task[] {
  const { files, clock, audit, served, release, link, shared } = ports;
  let record = noAudit;
  let hasNews = false;

  const report: Task = {
    name: 'audit-result',
    roles: membersOnly,
    everyMs: 1000,
    deadlineMs: 5 * minuteMs,
    run: async ({ volume }) => {
      // While the volume is away, the last result stays, and shows its age.
      if (volume !== null)
        record = (await readRecord(files, onVolume.audit, auditSchema)) ?? noAudit;
      hasNews = record.state !== (await auditState(release(), served.rsync));
      shared.keysSinceMs = record.keysSinceMs;
      const { faults, note } = judgeAudit(record, clock.now());
      return { faults, notes: note === null ? [] : [note], status: { audit: record.summary } };
    },
  };

  const everyMs = (): number => {
    const isOpen = record.failure !== null || record.summary?.pending !== 0;
    // Other repositories may fix a problem at any time, but they are not asked more often.
    const usualMs = isOpen || record.faults.length > 0 ? 2 * minuteMs : auditEveryMs;
    return Math.max(auditRestMs(record), hasNews ? 0 : usualMs);
  };

  const start: Task = {
    name: 'audit',
    roles: membersOnly,
    everyMs,
    deadlineMs: 2 * hourMs,
    isNeeded: (view) => view.volume !== null && isRunning(view) && link.polls(view),
    // Krill and krillsync get some time after a start.
    firstAfterMs: 20_000,
    doneAtMs: () => record.triedAtMs,
    retryMs: () => auditRestMs(record),
    // The command records its result.
    run: async () => void (await audit()),
  };
  return [report, start];
}
