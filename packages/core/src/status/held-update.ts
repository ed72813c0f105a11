import { count } from '../base/count.ts';
import { hasIndependentPublishers } from '../config/changed-defaults.ts';
import type { ClusterSettings } from '../config/settings.ts';
import { type Fault, fault } from '../faults/fault.ts';
import { listNames } from './publishers.ts';

/** An update that krillsync holds until it is accepted. It removes many objects. */
export interface HeldUpdate {
  readonly session: string;
  readonly serial: number;
  /** The number of objects served now. */
  readonly of: number;
  readonly removed: number;
  /** Publication points, by URI, that would lose all objects, or all VRPs. At most 100. */
  readonly points: readonly string[];
  /** What relying parties would lose; absent if an earlier krillsync holds the update. */
  readonly losses?: readonly HeldLoss[];
  /** When the hold began, and when it ends by itself, ISO 8601; absent with an earlier krillsync. */
  readonly since?: string;
  readonly endsAt?: string;
  /** Absent until an agent has reviewed the hold. */
  readonly review?: HoldReview;
  /** The path of this node's last backup from before the hold. */
  readonly backup?: string;
}

export interface HeldLoss {
  /** In words: "ROA payloads". */
  readonly what: string;
  readonly lost: number;
  readonly of: number;
}

/** What a held update means for routers. Payloads that are invalid or replaced are no loss. */
export interface HoldReview {
  /** The losses are within the limits of `hold`. */
  readonly isHarmless: boolean;
  readonly losses: readonly HeldLoss[];
  readonly points: readonly string[];
  /** Those that lose payloads, the largest loss first. At most 100; absent with an earlier agent. */
  readonly publishers?: readonly string[];
  /** One of the lost ROAs, as krillc takes it. */
  readonly example: string | null;
  /** The number of new or repaired payloads that relying parties do not get. */
  readonly waiting: number;
}

/** An agent has reviewed a held update within this time, unless something fails. */
export const holdReviewSeconds = 60;

/** A third party's withdrawal looks like a mistake until it is reviewed. So it is not reported yet. */
export const awaitsReview = (
  { since = '', review }: HeldUpdate,
  settings: Pick<ClusterSettings, 'publishers' | 'defaultsVersion'> | null,
  nowMs: number,
): boolean =>
  review === undefined &&
  hasIndependentPublishers(settings ?? {}) &&
  Math.abs(nowMs - Date.parse(since)) < holdReviewSeconds * 1000;

/** "12 of 300 ROA payloads would vanish, such as …" */
export function describeHeldUpdate(update: HeldUpdate): string {
  const { of, removed, review } = update;
  const { points, losses = [] } = review ?? update;
  const lossTexts = losses
    .filter((loss) => loss.lost > 0)
    .map((loss) => `${loss.lost} of ${loss.of} ${loss.what}`);
  const others = points.length > 1 ? ` and of ${points.length - 1} more` : '';
  return [
    `${lossTexts.join(' and ') || `${removed} of ${of} objects`} would vanish`,
    ...(review?.example ? [`such as ${review.example}`] : []),
    ...(points.length > 0 ? [`with all of ${points[0]}${others}`] : []),
    ...(review?.publishers?.length ? [`published by ${listNames(review.publishers)}`] : []),
  ].join(', ');
}

/** @param node where the backup is */
export function heldFault(held: HeldUpdate, node: string): Fault {
  const { serial, since = 'the removal', endsAt, review, backup } = held;
  const what = [
    `${describeHeldUpdate(held)}, so serial ${serial} is held`,
    ...(review ? [] : ['an agent will check in a moment whether they are replaced or invalid']),
    ...(review?.waiting ? [`that delays ${count(review.waiting, 'new or repaired payload')}`] : []),
    ...(endsAt === undefined ? [] : [`it is published by itself at ${endsAt}`]),
  ];
  const command = backup === undefined ? '' : `: "krillmanager restore ${backup}" on ${node}`;
  return fault(
    'update-held',
    what.join('; '),
    `if Krill is right, run "krillmanager accept". If not, correct Krill, or restore the last backup from before ${since}${command}`,
  );
}
