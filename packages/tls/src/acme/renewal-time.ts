import { type CertificateFacts, hourMs, minuteMs } from '@krillmanager/core';
import type { RenewalWindow } from './renewal-info.ts';

type Lifetime = Omit<CertificateFacts, 'names'>;

/**
 * When a certificate is renewed if the ACME server suggests no time: when a third of its lifetime is
 * left, or a little earlier. So not all clients of a server come at once.
 * @param random from 0 to 1
 */
export function usualRenewal({ notBeforeMs, notAfterMs }: Lifetime, random: number): number {
  const lifetimeMs = notAfterMs - notBeforeMs;
  return Math.round(notAfterMs - lifetimeMs / 3 - (random * lifetimeMs) / 30);
}

/** A time in the window that the ACME server suggests, but well before the certificate expires. */
export function suggestedRenewal(
  { notBeforeMs, notAfterMs }: Lifetime,
  { startMs, endMs }: RenewalWindow,
  random: number,
): number {
  const latestMs = notAfterMs - (notAfterMs - notBeforeMs) / 10;
  return Math.round(Math.min(startMs + random * (endMs - startMs), latestMs));
}

/** The ACME server may return the same issuer again, and limits orders for the same names. */
const leastOrderPauseMs = 6 * hourMs;

/**
 * The latest renewal if an issuer expires before the certificate: when a third of the chain's lifetime is
 * left. So orders come sooner and sooner while the issuer stays, but never in a loop.
 * @param plannedMs the renewal time so far. It may be less than a full pause away, because its pause began earlier
 */
export function renewalForIssuer(
  { notBeforeMs, issuerNotAfterMs }: Lifetime,
  plannedMs: number,
  nowMs: number,
): number {
  if (issuerNotAfterMs === undefined) return Number.POSITIVE_INFINITY;
  const dueMs = usualRenewal({ notBeforeMs, notAfterMs: issuerNotAfterMs }, 0);
  return Math.max(dueMs, Math.min(plannedMs, nowMs + leastOrderPauseMs));
}

interface AcmeFailure {
  /** Failures in a row, from 1. */
  readonly times: number;
  /** The ACME server wants no request before this time; 0: any time. */
  readonly notBeforeMs: number;
}

/**
 * When to try again after a failure: after 5 minutes, then after twice as long each time, up to 6
 * hours. So a name fails at most 4 times in an hour, and Let's Encrypt allows 5. If the certificate
 * expires soon, the pause is shorter.
 * @param leftMs how long the current certificate is valid
 */
export function nextTry(
  { times, notBeforeMs }: AcmeFailure,
  nowMs: number,
  leftMs: number,
  random: number,
): number {
  const doubledMs = 5 * minuteMs * 2 ** Math.min(times - 1, 10);
  const pauseMs = Math.min(doubledMs, 6 * hourMs, Math.max(leftMs / 8, 15 * minuteMs));
  return Math.round(Math.max(nowMs + pauseMs * (1 + random / 10), notBeforeMs));
}
