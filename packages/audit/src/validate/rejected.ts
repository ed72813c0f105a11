/**
 * A check of the audit can fail in two expected ways: relying parties reject the object
 * (`Rejected`), or the audit cannot tell (`Unverifiable`). `attempt` turns both into values, so
 * that one broken CA does not stop the audit of the others.
 */

import type { AuditReason } from '@krillmanager/core';
import { Unverifiable } from '../fetch/published-files.ts';

/** Relying parties reject everything under a CA key. */
export class Rejected extends Error {
  readonly reason: AuditReason;

  constructor(reason: AuditReason, why: string) {
    super(why);
    this.reason = reason;
  }
}

/** A result, or why there is none. */
export type Outcome<T> = T | Rejected | Unverifiable;

export function attempt<T>(check: () => T): Outcome<T> {
  try {
    return check();
  } catch (error) {
    if (error instanceof Rejected || error instanceof Unverifiable) return error;
    throw error;
  }
}

export function orThrow<T>(outcome: Outcome<T>): T {
  if (outcome instanceof Error) throw outcome;
  return outcome;
}
