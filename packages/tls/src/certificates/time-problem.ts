import { dayMs } from '@krillmanager/core';

/** Certificates are normally renewed when 30 days are left, by the agents and by operators. */
const lateMs = 14 * dayMs;

/** If a certificate is valid for a few days only, the warning starts at the last third. */
export function certificateTimeProblem(begin: Date, end: Date, nowMs: number): string | null {
  if (nowMs < begin.getTime()) return `its certificate is not valid before ${begin.toISOString()}`;
  const leftMs = end.getTime() - nowMs;
  if (leftMs <= 0) return `its certificate expired at ${end.toISOString()}`;
  const late = leftMs < Math.min(lateMs, (end.getTime() - begin.getTime()) / 3);
  return late ? `its certificate expires at ${end.toISOString()}, and it was not renewed` : null;
}
