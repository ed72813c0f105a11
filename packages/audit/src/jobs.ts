/** The audit's jobs. A job is heavy work that the agent runs in a child process, to keep its own memory small. */

import { type HoldReview, hourMs, messageOf, minuteMs } from '@krillmanager/core';
import { loadSettings } from '@krillmanager/host';
import type { Job } from '@krillmanager/tasks';
import type { RrdpResult } from './follow/follow-rrdp.ts';
import type { AuditContext } from './run-audit.ts';

/** Checks that relying parties get what Krill has configured. It stores the result or failure on the volume. */
export const auditJob: Job<undefined, { readonly failure: string | null }, AuditContext> = {
  name: 'audit',
  timeoutMs: hourMs,
  isBackground: true,
  run: async (_, context) => {
    const { runAudit } = await import('./run-audit.ts');
    // Only a scheduled audit may use cached files of other repositories.
    const isScheduled = true;
    return { failure: await runAudit(context, isScheduled).then(() => null, messageOf) };
  },
};

/**
 * Finds what routers would lose by an update that this node holds back for removing too much. With
 * `asksParents`, it may also fetch from the repositories of the parent CAs.
 */
export const reviewHoldJob: Job<{ readonly asksParents: boolean }, HoldReview, AuditContext> = {
  name: 'review-hold',
  timeoutMs: 5 * minuteMs,
  run: async ({ asksParents }, { machine }) =>
    machine.reviewHeld(await loadSettings(machine.local), asksParents),
};

/** Fetches from this node over RRDP and rsync, as a relying party does. */
export const probeSelfJob: Job<undefined, Omit<RrdpResult, 'objects'>, AuditContext> = {
  name: 'probe-self',
  // rpki-client gives a repository 15 minutes.
  timeoutMs: 20 * minuteMs,
  run: async (_, { machine }) => machine.probeSelf(await loadSettings(machine.local)),
};
