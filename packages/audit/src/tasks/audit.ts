/**
 * The agent's background tasks for the audit, which checks that relying parties get what Krill has
 * configured.
 * - Every node reads the last result from the shared volume, and reports it in `status`.
 * - One node runs the next audit. It does so sooner after a new serial, a problem or a pending
 *   change.
 * - That node also makes a CA contact its parents, if the audit finds that its resources have
 *   changed.
 */

import {
  auditEveryMs,
  auditRestMs,
  auditSchema,
  hourMs,
  isFresh,
  judgeAudit,
  messageOf,
  minuteMs,
  noAudit,
  notificationName,
  onVolume,
  readRecord,
  uncheckedForMs,
} from '@krillmanager/core';
import type { NodeView, SharedState, Task, Writes } from '@krillmanager/tasks';
import { isRunning as areServicesStarted } from '@krillmanager/tasks';
import { auditFingerprint } from '../audit-fingerprint.ts';
import { auditJob } from '../jobs.ts';
import type { AuditTaskPorts } from './ports.ts';

type AuditPorts = AuditTaskPorts & Writes<SharedState, 'keysSinceMs'>;

export function auditTasks(ports: AuditPorts): readonly Task[] {
  const { files, clock, jobs, served, release, state } = ports;
  let record = noAudit;
  let hasInputChanged = false;
  let hasContent = false;
  let awaitedSinceMs = clock.now();

  const reportTask: Task = {
    name: 'audit-result',
    everyMs: 1000,
    run: async ({ volume, localState: { settings } }) => {
      hasContent ||=
        settings?.krill.mode === 'third-party' ||
        (await served.rrdp(notificationName(settings))) !== null;
      // While the volume is unavailable, the last result is reported, with its age.
      if (volume !== null)
        record = (await readRecord(files, onVolume.audit, auditSchema)) ?? noAudit;
      // The fingerprint covers our release, and the session and serial that this node serves.
      const auditedFingerprint = record.state;
      hasInputChanged = auditedFingerprint !== (await auditFingerprint(release(), served));
      // The backup task makes an extra backup if the CAs' keys are newer than its last one.
      state.keysSinceMs = record.keysSinceMs;
      if (record.summary !== null || settings === null) awaitedSinceMs = clock.now();
      const { faults, note } = judgeAudit(record, clock.now(), awaitedSinceMs);
      return { faults, notes: note === null ? [] : [note], status: { audit: record.summary } };
    },
  };

  const everyMs = (): number => {
    // `pending` counts recent changes that have not reached relying parties yet.
    const isSettled = record.summary?.pending === 0;
    const isHealthy = record.failure === null && isSettled && record.faults.length === 0;
    const usualMs = isHealthy ? auditEveryMs : 2 * minuteMs;
    // The cause of unchecked ROAs is often gone within seconds. So the pauses begin short, and double.
    const pauseMs = hasInputChanged ? 0 : Math.min(usualMs, uncheckedForMs(record));
    // `auditRestMs` is the minimum pause. It grows with the CPU time of the last audit.
    return Math.max(auditRestMs(record), pauseMs);
  };

  const canAudit = (view: NodeView) => view.volume !== null && areServicesStarted(view);

  const auditTask: Task = {
    name: 'audit',
    runsOn: 'lowest-address',
    everyMs,
    timeoutMs: 2 * hourMs,
    isNeeded: canAudit,
    // Krill and krillsync get some time after a start, and more for a new node's first copy.
    firstAfterMs: () => (hasContent ? 20_000 : auditEveryMs),
    doneAtMs: () => record.triedAtMs,
    retryMs: () => auditRestMs(record),
    // The job stores its result or failure on the volume, where `reportTask` reads it.
    run: async () => void (await jobs.run(auditJob, undefined)),
  };

  /** Only a recent, successful audit counts. An older one may describe the keys from before a restore. */
  const casWithChangedResources = (): readonly string[] =>
    record.failure === null && isFresh(clock.now() - record.triedAtMs, auditEveryMs)
      ? (record.summary?.resourcesChanged ?? [])
      : [];
  const refreshedAtMs = new Map<string, number>();

  const refreshParentsTask: Task = {
    name: 'refresh-parents',
    runsOn: 'lowest-address',
    everyMs: 0,
    retryMs: minuteMs,
    timeoutMs: hourMs,
    isNeeded: (view) => casWithChangedResources().length > 0 && canAudit(view),
    run: async () => {
      for (const ca of casWithChangedResources()) {
        const refreshedAgoMs = clock.now() - (refreshedAtMs.get(ca) ?? 0);
        if (isFresh(refreshedAgoMs, auditEveryMs)) continue;
        await ports.krill.refreshParents(ca);
        refreshedAtMs.set(ca, clock.now());
        ports.log(`CA ${ca} asks its parents, because one of them publishes other resources`);
      }
      return {};
    },
    // This is only a note, because other faults already report an unreachable Krill and invalid ROAs.
    explain: ({ error }) => ({
      notes: [`Krill cannot be told that a parent has changed its resources: ${messageOf(error)}`],
    }),
  };
  return [reportTask, auditTask, refreshParentsTask];
}
