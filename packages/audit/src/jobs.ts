import { type HoldReview, hourMs, messageOf, minuteMs } from '@krillmanager/core';
import { recallSettings } from '@krillmanager/host';
import type { Job } from '@krillmanager/tasks';
import type { RrdpResult } from './follow/follow-rrdp.ts';
import type { AuditContext } from './run-audit.ts';

/** The regular audit. It records its result on the volume, and also a failure. */
export const auditJob: Job<undefined, { readonly failure: string | null }, AuditContext> = {
  name: 'audit',
  timeoutMs: hourMs,
  isBackground: true,
  run: async (_, context) => {
    const { runAudit } = await import('./run-audit.ts');
    return { failure: await runAudit(context, true).then(() => null, messageOf) };
  },
};

/** Compares what this node serves with the update that it holds. */
export const reviewHoldJob: Job<{ readonly asksParents: boolean }, HoldReview, AuditContext> = {
  name: 'review-hold',
  timeoutMs: 5 * minuteMs,
  run: async ({ asksParents }, { machine }) =>
    machine.reviewHeld(await recallSettings(machine.local), asksParents),
};

/** Finds what clients do not get from this node. */
export const probeSelfJob: Job<undefined, Omit<RrdpResult, 'objects'>, AuditContext> = {
  name: 'probe-self',
  // rpki-client gives a repository 15 minutes.
  timeoutMs: 20 * minuteMs,
  run: async (_, { machine }) => machine.probeSelf(await recallSettings(machine.local)),
};
