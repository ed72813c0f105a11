import { createHash } from 'node:crypto';
import type { Ip } from '@krillmanager/core';
import {
  type AuditRecord,
  auditEveryMs,
  auditFindings,
  auditProblems,
  auditSchema,
  type CaAudit,
  hasGoodBrick,
  messageOf,
  noAudit,
  onVolume,
  readableToAll,
  readRecord,
  restoreSchema,
} from '@krillmanager/core';
import { rarely, recallSettings } from '@krillmanager/host';
import type { JobContext, TaskPorts } from '@krillmanager/tasks';
import { auditState } from './audit-state.ts';
import type { AuditAdapters } from './here/adapters.ts';

export type AuditContext = JobContext<
  Pick<TaskPorts, 'files' | 'local' | 'served' | 'clock' | 'agents'> &
    AuditAdapters & {
      readonly addresses: () => readonly Ip[];
      readonly release: () => Promise<{ readonly release: string }>;
    }
>;

/**
 * Audits all CAs, and leaves the result on the volume for `status`. A failure is left there, too.
 * @param isRegular nobody waits for it, so it takes the answers that other repositories have given lately
 */
export async function runAudit({ machine, say }: AuditContext, isRegular = false) {
  const { files, clock } = machine;
  // The cost decides when the next audit runs. `restore` has done much other work in this process.
  const usedBefore = process.cpuUsage();
  const settings = await recallSettings(machine.local);
  const [triedAtMs, state] = [
    clock.now(),
    await auditState((await machine.release()).release, machine.served),
  ];
  const before =
    (await readRecord(files, onVolume.audit, auditSchema).catch(() => null)) ?? noAudit;
  let validatorMs = 0;
  let fetchedAtMs = isRegular ? Math.min(before.fetchedAtMs ?? 0, triedAtMs) : triedAtMs;
  const record = (change: Partial<AuditRecord>): Promise<void> => {
    const { user, system } = process.cpuUsage(usedBefore);
    const whole = {
      ...before,
      ...change,
      triedAtMs,
      state,
      fetchedAtMs,
      cpuMs: Math.round((user + system) / 1000 + validatorMs),
    };
    return files
      .write(onVolume.audit, JSON.stringify(whole), readableToAll)
      .catch((error: unknown) => say(`! "status" will not show this audit: ${messageOf(error)}`));
  };
  try {
    const tell = rarely(say);
    const restore = await readRecord(files, onVolume.restore, restoreSchema).catch(() => null);
    const asked = {
      restoredAtMs: restore?.stagedAtMs ?? 0,
      fromOwnBrick: await hasGoodBrick(settings, machine),
      progress: (done: number, of: number) => tell(`${done} of ${of} CAs are read`),
    };
    const audit = async () => {
      const cachedSinceMs = Math.max(fetchedAtMs, clock.now() - auditEveryMs);
      const found = await machine.auditCas(settings, { ...asked, cachedSinceMs });
      validatorMs += found.validatorMs;
      return found;
    };
    // Krill and other repositories may replace files while they are read. So news is checked twice.
    const first = await audit().catch(() => null);
    const isKnown = first !== null && !hasNews(first.cas, before);
    if (!isKnown) await clock.sleep(2000);
    if (!isKnown && first !== null) fetchedAtMs = clock.now();
    const { cas, keys } = isKnown ? first : await audit();
    const hash = createHash('sha256').update(keys.toSorted().join()).digest('hex');
    const findings = auditFindings(cas, hash, before, triedAtMs);
    await record(findings);
    return { cas, summary: findings.summary };
  } catch (error) {
    await record({
      failure: { sinceMs: before.failure?.sinceMs ?? triedAtMs, why: messageOf(error) },
    });
    throw error;
  }
}

const hasNews = (cas: readonly CaAudit[], { summary }: AuditRecord): boolean =>
  auditProblems(cas).some(
    ({ ca, reason }) => !summary?.problems?.some((old) => old.ca === ca && old.reason === reason),
  );
