import { count } from '../base/count.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { hasIndependentPublishers } from '../config/changed-defaults.ts';
import type { ClusterSettings } from '../config/settings.ts';
import { type Fault, fault } from '../faults/fault.ts';
import { listNames } from './publishers.ts';

/**
 * A hold: krillsync keeps serving the old version, because an update would remove many objects. It ends by
 * `krillmanager accept`, at a deadline, or if an agent's review finds that routers would lose few valid payloads.
 */

const amount = () => field.number.int().nonnegative();

/** Each entry says that `lost` out of `of` would vanish. `what` names them in words, e.g. "ROA payloads". */
const losses = () => field.list({ what: field.text, lost: amount(), of: amount() });
export type HeldLoss = HoldReview['losses'][number];

/** What krillsync reports of a hold. */
export const holdFields = () => ({
  session: field.text,
  serial: amount(),
  /** The number of objects served now. */
  of: amount(),
  removed: amount(),
  /** Publication points, by URI, that would lose all objects, or all VRPs. At most 100. */
  points: field.texts,
  /** What relying parties would lose. */
  losses: field.orUnknown(losses()),
  /** When the hold began, and when it ends by itself, ISO 8601. */
  since: field.orUnknown(field.text),
  endsAt: field.orUnknown(field.text),
});

/** An update that krillsync holds until it is accepted. It removes many objects. */
export type HeldUpdate = RecordOf<typeof heldUpdateSchema>;
export const heldUpdateSchema = recordOf(() => ({
  ...holdFields(),
  /** Absent until an agent has reviewed the hold. */
  review: field.orUnknown(field.record(holdReviewSchema)),
  /** The path of this node's last backup from before the hold. */
  backup: field.orUnknown(field.text),
}));

/** What a held update means for routers. Payloads that are invalid or replaced are no loss. */
export type HoldReview = RecordOf<typeof holdReviewSchema>;
export const holdReviewSchema = recordOf(() => ({
  /** The losses are within the limits of `hold`. */
  isHarmless: field.flag,
  losses: losses(),
  points: field.texts,
  /** The publishers that lose payloads, the largest loss first. At most 100. */
  publishers: field.orUnknown(field.texts),
  /** One of the lost ROAs, as krillc takes it. */
  example: field.textOrNull,
  /** The number of new or repaired payloads that relying parties do not get. */
  waiting: field.number,
}));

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
