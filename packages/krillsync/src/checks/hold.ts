/**
 * Decides whether an update is published or held. A large removal of RPKI objects may be an
 * accident. So krillsync keeps the `served` version until the source's `offered` one is accepted or
 * the hold expires. An acceptance is a copy of the hold's record, stored for this node or in the
 * `barrier` directory that all nodes share.
 *
 * Invariant: an acceptance is used once, and does not cover a much larger removal than it
 * describes.
 */

import {
  exceedsShare,
  measureRemoval,
  type Removal,
  type RemovalRule,
  requiresHold,
} from '@krillmanager/rrdp/changes/hold-rule';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import type { Setup } from '../setup.ts';
import { readAccepted, readHeld } from './hold-files.ts';
import { type HeldVersion, maxListedPoints } from './hold-record.ts';

type Versions = readonly [served: Version, offered: Version];

export function mayPublish(
  { stateDir, barrier }: Setup,
  rule: RemovalRule,
  [served, offered]: Versions,
  removal: Removal,
): boolean {
  if (!requiresHold(removal, rule)) return true;
  // During a hold, urgent updates are served as an interim version in a session of its own. That
  // would hide that an acceptance is used up, so compare with the source's version it is based on.
  const versions = [readHeld(stateDir)?.interim?.base ?? served, offered] as const;
  const acceptances = [readAccepted(stateDir), barrier.accepted?.()];
  // A node that is behind cannot judge the loss of objects that it has never seen.
  const appliesHere = ({ session, maxServedSerial = Infinity }: HeldVersion): boolean =>
    served.session !== session || served.serial <= maxServedSerial;
  return acceptances.some(
    (acceptance) =>
      acceptance !== undefined &&
      appliesHere(acceptance) &&
      acceptanceCovers(acceptance, rule, versions, removal),
  );
}

/**
 * An acceptance also covers later serials, unless they remove another CA or lose much more. With
 * `--max-removal-least` at 10, an acceptance of 100 losses covers up to 109.
 */
function acceptanceCovers(
  acceptance: HeldVersion,
  { least: toleratedLoss }: RemovalRule,
  [served, offered]: Versions,
  removal: Removal,
): boolean {
  const hasReachedAccepted = ({ session, serial }: Version): boolean =>
    session === acceptance.session && serial >= acceptance.serial;
  // An acceptance counts once: after clients get the version, the next one may be held again.
  const isUsedUp = hasReachedAccepted(served);
  if (isUsedUp || !hasReachedAccepted(offered)) return false;
  // Compare like with like: an acceptance without losses has counted only URIs.
  const { lost } = measureRemoval(acceptance.losses ? removal : { ...removal, losses: undefined });
  const isWithinTolerance = lost < measureRemoval(acceptance).lost + toleratedLoss;
  const listedCaUris = removal.points.slice(0, maxListedPoints);
  return isWithinTolerance && listedCaUris.every((caUri) => acceptance.points.includes(caUri));
}

export const isHoldExpired = ({ endsAt }: Pick<HeldVersion, 'endsAt'>, { now }: Setup): boolean =>
  endsAt !== undefined && Date.parse(endsAt) <= now();

/**
 * Whether the last attempted update is this one, was held, and would be held again.
 *
 * @returns the reason; undefined if it was not held or not attempted.
 */
export function whyHeld(setup: Setup, versions: Versions): string | undefined {
  const { maxRemoval: rule, stateDir } = setup;
  const [, { session, serial }] = versions;
  const record = readHeld(stateDir);
  const isOfferedVersionHeld = record?.session === session && record.serial === serial;
  if (!rule || !isOfferedVersionHeld) return undefined;
  const isReleased = mayPublish(setup, rule, versions, record) || isHoldExpired(record, setup);
  return isReleased ? undefined : describeHeld(record, rule);
}

export function describeHeld(record: HeldVersion, rule: RemovalRule): string {
  const { session, serial, of, removed, points: lostCaUris } = record;
  const shareText = exceedsShare(record, rule) ? ` (more than ${rule.percent} %)` : '';
  const [firstCaUri] = lostCaUris;
  const moreText = lostCaUris.length > 1 ? ` and ${lostCaUris.length - 1} more` : '';
  const casText = firstCaUri === undefined ? '' : `, all of ${firstCaUri}${moreText}`;
  const losses = record.losses?.filter(({ lost }) => lost > 0) ?? [];
  const kinds = losses.map((loss) => `${loss.lost} of ${loss.of} ${loss.what}`).join(', ');
  const lossText = kinds === '' ? '' : `; relying parties would lose ${kinds}`;
  return `session ${session} serial ${serial} would remove ${removed} of ${of} objects${shareText}${casText}${lossText}`;
}
