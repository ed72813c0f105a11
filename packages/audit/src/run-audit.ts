/**
 * Runs one audit, which checks that relying parties get what Krill's CAs have configured. It stores
 * the result, or the failure, on the shared volume for `status`.
 *
 * Krill and other repositories may replace files during a pass, which can look like a problem. So a
 * first pass that finds a new problem, or throws, is repeated once. The second pass is final: its
 * problems are reported even if the first pass threw, or did not see them.
 */

import { createHash } from 'node:crypto';
import {
  type AuditRecord,
  auditEveryMs,
  auditFindings,
  auditProblems,
  auditSchema,
  type CaAudit,
  type Ip,
  messageOf,
  noAudit,
  notificationName,
  onVolume,
  readableToAll,
  readRecord,
  restoreSchema,
} from '@krillmanager/core';
import { loadSettings, rarely as throttled } from '@krillmanager/host';
import { hasGoodBrick } from '@krillmanager/plan';
import type { JobContext, TaskPorts } from '@krillmanager/tasks';
import { auditFingerprint } from './audit-fingerprint.ts';
import type { AuditAdapters } from './here/adapters.ts';

export type AuditContext = JobContext<
  Pick<TaskPorts, 'files' | 'local' | 'served' | 'clock' | 'agents'> &
    AuditAdapters & {
      readonly addresses: () => readonly Ip[];
      readonly release: () => Promise<{ readonly release: string }>;
    }
>;

/** @param isScheduled a scheduled audit may use cached files of other repositories; a manual one does not */
export async function runAudit({ machine, log }: AuditContext, isScheduled = false) {
  const { files, clock } = machine;
  // The audit's CPU time decides when the next one runs. Earlier work of this process must not count.
  const cpuAtStart = process.cpuUsage();
  const settings = await loadSettings(machine.local);
  const triedAtMs = clock.now();
  // Once the release or the served version changes, this audit is outdated.
  const fingerprint = await auditFingerprint((await machine.release()).release, machine.served);
  const previousRecord =
    (await readRecord(files, onVolume.audit, auditSchema).catch(() => null)) ?? noAudit;
  // The validator runs in a container, so `process.cpuUsage` does not include it.
  let validatorMs = 0;
  // Files that were cached before the cutoff are fetched again. A manual audit sets it to now. A
  // scheduled one inherits it from the last audit on any node, which saved it as `fetchedAtMs`. That
  // value is capped at the current time, in case a clock was ahead.
  const previousCutoffMs = Math.min(previousRecord.fetchedAtMs ?? 0, triedAtMs);
  let cacheCutoffMs = isScheduled ? previousCutoffMs : triedAtMs;
  const saveRecord = (change: Partial<AuditRecord>): Promise<void> => {
    const { user, system } = process.cpuUsage(cpuAtStart);
    const record = {
      ...previousRecord,
      ...change,
      triedAtMs,
      state: fingerprint,
      fetchedAtMs: cacheCutoffMs,
      cpuMs: Math.round((user + system) / 1000 + validatorMs),
    };
    return files
      .write(onVolume.audit, JSON.stringify(record), readableToAll)
      .catch((error: unknown) => log(`! "status" will not show this audit: ${messageOf(error)}`));
  };
  try {
    const reportProgress = throttled(log);
    const restore = await readRecord(files, onVolume.restore, restoreSchema).catch(() => null);
    const options = {
      // A restore from a backup counts as a change of every ROA, which takes time to publish.
      restoredAtMs: restore?.stagedAtMs ?? 0,
      // An up-to-date local GlusterFS brick is much faster to read than the mounted volume.
      fromOwnBrick: await hasGoodBrick(settings, machine),
      progress: (done: number, total: number) => reportProgress(`${done} of ${total} CAs are read`),
    };
    const runPass = async () => {
      // Whatever the cutoff, a cache that is older than `auditEveryMs` is not used.
      const cachedSinceMs = Math.max(cacheCutoffMs, clock.now() - auditEveryMs);
      // The pass waits until the rsync tree has this version, so its result is no older.
      const served = await machine.served.rrdp(notificationName(settings));
      const result = await machine.auditCas(settings, { ...options, cachedSinceMs });
      validatorMs += result.validatorMs;
      return { ...result, served };
    };
    const auditAtMostTwice = async () => {
      const firstResult = await runPass().catch(() => null);
      const hasCompleted = firstResult !== null;
      if (hasCompleted && !hasNewProblems(firstResult.cas, previousRecord)) return firstResult;
      await clock.sleep(2000);
      // A new problem may come from the cache, so the second pass fetches everything again.
      if (hasCompleted) cacheCutoffMs = clock.now();
      return runPass();
    };
    const { cas, keys: keyIds, missingKeys, served } = await auditAtMostTwice();
    // The record notes when this hash changes, because new CA keys need a new backup.
    const keysHash = createHash('sha256').update(keyIds.toSorted().join()).digest('hex');
    const findings = auditFindings(cas, keysHash, previousRecord, triedAtMs);
    const hasNoCa = settings.krill.mode === 'repository' && cas.length === 0;
    const summary = { ...findings.summary, served, ...(hasNoCa && { hasNoCa }) };
    await saveRecord({ ...findings, summary });
    return { cas, summary, missingKeys };
  } catch (error) {
    await saveRecord({
      failure: { sinceMs: previousRecord.failure?.sinceMs ?? triedAtMs, why: messageOf(error) },
    });
    throw error;
  }
}

const hasNewProblems = (cas: readonly CaAudit[], { summary }: AuditRecord): boolean =>
  auditProblems(cas).some(
    ({ ca, reason }) => !summary?.problems?.some((old) => old.ca === ca && old.reason === reason),
  );
