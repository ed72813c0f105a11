import type { X509Certificate } from 'node:crypto';
import { dayMs } from '@krillmanager/core';
import { type CertificateChain, firstToExpire } from './chain-expiry.ts';
import { subjectName } from './describe-chain.ts';

/** Certificates are normally renewed when 30 days are left, by the agents and by operators. */
const warnBeforeMs = 14 * dayMs;

/** The fault in the dates of what a server presents; null if there is none. */
export function certificateTimeProblem(chain: CertificateChain, nowMs: number): string | null {
  const [[leaf], first] = [chain, firstToExpire(chain)];
  const issuerProblem = first === leaf ? null : datesProblem(first, nowMs);
  if (issuerProblem !== null)
    return `the certificate of its issuer "${subjectName(first)}" ${issuerProblem}`;
  const leafProblem = datesProblem(leaf, nowMs);
  return leafProblem && `its certificate ${leafProblem}`;
}

/** If a certificate is valid for a few days only, the warning starts at the last third. */
function datesProblem(certificate: X509Certificate, nowMs: number): string | null {
  const { validFromDate: begin, validToDate: end } = certificate;
  if (nowMs < begin.getTime()) return `is not valid before ${begin.toISOString()}`;
  const leftMs = end.getTime() - nowMs;
  if (leftMs <= 0) return `expired at ${end.toISOString()}`;
  const isLate = leftMs < Math.min(warnBeforeMs, (end.getTime() - begin.getTime()) / 3);
  return isLate ? `expires at ${end.toISOString()}, and it was not renewed` : null;
}
