import type { X509Certificate } from 'node:crypto';
import { dayMs } from '@krillmanager/core';
import { type CertificateChain, firstToExpire } from './chain-expiry.ts';
import { subjectName } from './describe-chain.ts';

/** Certificates are normally renewed when 30 days are left, by the agents and by operators. */
const lateMs = 14 * dayMs;

/** The fault in the dates of what a server presents; null if there is none. */
export function certificateTimeProblem(chain: CertificateChain, nowMs: number): string | null {
  const [[leaf], first] = [chain, firstToExpire(chain)];
  const ofIssuer = first === leaf ? null : datesProblem(first, nowMs);
  if (ofIssuer !== null) return `the certificate of its issuer "${subjectName(first)}" ${ofIssuer}`;
  const ofLeaf = datesProblem(leaf, nowMs);
  return ofLeaf && `its certificate ${ofLeaf}`;
}

/** If a certificate is valid for a few days only, the warning starts at the last third. */
function datesProblem(certificate: X509Certificate, nowMs: number): string | null {
  const { validFromDate: begin, validToDate: end } = certificate;
  if (nowMs < begin.getTime()) return `is not valid before ${begin.toISOString()}`;
  const leftMs = end.getTime() - nowMs;
  if (leftMs <= 0) return `expired at ${end.toISOString()}`;
  const late = leftMs < Math.min(lateMs, (end.getTime() - begin.getTime()) / 3);
  return late ? `expires at ${end.toISOString()}, and it was not renewed` : null;
}
