import {
  type AssessedPublisher,
  count,
  type Fault,
  fault,
  hourMs,
  printable,
} from '@krillmanager/core';
import { volumeFault } from '@krillmanager/tasks';

/** The maximum age of krillsync's report (`Health`), which it writes every 10 s. A dead krillsync has its own fault. */
const freshMs = 30_000;
/** A sync error is reported after this time. A failover or a stall of the volume is over sooner. */
const lastingMs = 120_000;
const errorMaxLength = 500;
/** Other publishers may have Krill's defaults, by which it renews a manifest 8 hours before its expiry. */
const usualWarningMs = 4 * hourMs;

/** How the served content becomes outdated; null if it does not. */
export interface Ageing {
  /** krillsync has not accepted Krill's files for a while, or they are missing. */
  readonly behind: Fault | null;
  /** Nothing that is served is valid any more. */
  readonly expired: Fault | null;
  /** When the first valid manifest expires, ISO 8601; absent if it is unknown. */
  readonly validUntil?: string;
  /** A manifest expires soon; absent if none does. */
  readonly endsSoon?: string;
  /** Some manifests have expired, but not all; absent if none has. */
  readonly partlyExpired?: string;
  /** The rsync tree lacks objects that cannot be files; absent if it lacks none. */
  readonly skipped?: string;
}

/** @param health krillsync's last report, even if it has exited, because its content is still served */
export function ageingOf(
  health: Health,
  nowMs: number,
  warningMs = usualWarningMs,
  isMirror = false,
): Ageing {
  const { validUntil } = health;
  return {
    behind: stalledSyncFault(health, nowMs, isMirror),
    expired: expiryFault(health, nowMs),
    ...(timeOf(validUntil) > nowMs && { validUntil: isoTime(validUntil) }),
    ...expiryWarning(health, nowMs, warningMs),
    ...partialExpiryNote(health, nowMs),
    ...skippedObjectsNote(health),
  };
}

/**
 * Drops the expiry notes if this node is up to date: the publishers are then at fault, and other notes name them.
 * Expired content stays a fault only if one of the operator's own publishers has a manifest.
 * @param publishers null if they are not known, or if other nodes serve something newer
 */
export function withoutPublishersAgeing(
  ageing: Ageing,
  health: Health,
  nowMs: number,
  publishers: readonly AssessedPublisher[] | null,
): Ageing {
  const isCurrent =
    health['error'] === null && Math.abs(nowMs - timeOf(health['sourceSeenAt'])) < lastingMs;
  if (!isCurrent || publishers === null) return ageing;
  const { endsSoon: _e, partlyExpired: _p, ...nodeAgeing } = ageing;
  const hasOwnManifest = publishers.some(({ isOwn, manifests }) => isOwn && manifests !== null);
  return hasOwnManifest ? nodeAgeing : { ...nodeAgeing, expired: null };
}

type Health = Readonly<Record<string, unknown>>;

function stalledSyncFault(
  { at, fault: faultLocation, error, errorSince, serial }: Health,
  nowMs: number,
  isMirror: boolean,
): Fault | null {
  // If the fault is local, krillsync is unhealthy, which is reported with its reason.
  if (faultLocation !== 'source' || typeof error !== 'string') return null;
  // A new mirror has nothing to serve until it reaches its origin.
  const isFirstFetch = isMirror && serial === null;
  const hasLasted = isFirstFetch || nowMs - timeOf(errorSince) >= lastingMs;
  if (!hasLasted || !(Math.abs(nowMs - timeOf(at)) < freshMs)) return null;
  const errorText = printable(error).slice(0, errorMaxLength);
  const remedy = errorText.includes('the source went back')
    ? `Krill has older data: run "krillmanager reissue"${isMirror ? ' on the origin, or reset its RRDP session' : ''}`
    : 'see "krillmanager logs krillsync"';
  const cause = volumeFault(errorText) ?? fault('nothing-new', errorText, remedy);
  const what = `nothing new has been published here since ${isoTime(errorSince)}, because ${cause.what}`;
  return { ...cause, what };
}

const expiryFault = ({ expiresAt }: Health, nowMs: number): Fault | null =>
  nowMs >= timeOf(expiresAt)
    ? fault(
        'content-expired',
        `all that is served here expired at ${isoTime(expiresAt)}`,
        'see whether Krill runs, and then "krillmanager logs krillsync"',
      )
    : null;

const publisherAdvice = 'If this node is current, ask the publisher of that directory';

function expiryWarning(
  { validUntil, expiresAt, nextManifest }: Health,
  nowMs: number,
  warningMs: number,
): Pick<Ageing, 'endsSoon'> {
  const leftMs = timeOf(validUntil) - nowMs;
  const firstExpiresSoon = leftMs < Math.min(warningMs, usualWarningMs);
  const lastExpiresSoon = timeOf(expiresAt) - nowMs < warningMs;
  if (!(leftMs > 0 && (firstExpiresSoon || lastExpiresSoon))) return {};
  const path = typeof nextManifest === 'string' ? `: ${printable(nextManifest)}` : '';
  return {
    endsSoon: `a manifest that is served expires at ${isoTime(validUntil)}${path}. ${publisherAdvice}`,
  };
}

function partialExpiryNote(health: Health, nowMs: number): Pick<Ageing, 'partlyExpired'> {
  const { count, last } = Object(health['expiredManifests']);
  if (!(count > 0) || typeof last !== 'string' || expiryFault(health, nowMs) !== null) return {};
  const what =
    count === 1
      ? 'a manifest that is served has'
      : `${Number(count)} manifests that are served have`;
  return {
    partlyExpired: `${what} expired, last ${printable(last)}: relying parties ignore what its CA publishes. ${publisherAdvice}`,
  };
}

function skippedObjectsNote(health: Health): Pick<Ageing, 'skipped'> {
  const { count: objects, first } = Object(health['skipped']);
  if (!(objects > 0) || typeof first !== 'string') return {};
  return {
    skipped: `rsync clients lack ${count(Number(objects), 'object')}: ${printable(first)}. Ask its publisher to withdraw it`,
  };
}

/** NaN if the value is not a time. Every comparison with NaN is false. */
const timeOf = (value: unknown): number => (typeof value === 'string' ? Date.parse(value) : NaN);

const isoTime = (value: unknown): string => new Date(timeOf(value)).toISOString();
