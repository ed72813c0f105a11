/**
 * Decides whether an update is published or held. It is held if it removes too much and nobody has
 * accepted it. Clients then keep the served version (`change.before`) instead of the offered one
 * (`change.after`).
 *
 * A hold must not let served manifests expire. The margin is how long before their expiry it acts:
 * - Without `passesRenewals`, the whole hold ends one margin before the first manifest expires.
 * - With it, the CAs that cannot wait are released: an interim version has their offered objects,
 *   and the served objects of all others. A "point" is the publication point of one CA.
 *
 * A rule without a margin holds until the update is accepted. `passesRenewals` requires a margin.
 */

import type { Removal, RemovalRule } from '@krillmanager/rrdp/changes/hold-rule';
import { refuse } from '@krillmanager/rrdp/source-error';
import type { Setup } from '../setup.ts';
import { versionFiles } from '../update/rrdp-directory.ts';
import { describeHeld, isHoldExpired, mayPublish } from './hold.ts';
import { readHeld, writeHeld } from './hold-files.ts';
import { buildHoldRecord, type HeldVersion } from './hold-record.ts';
import { InterimReady, interimDirectory, writeInterim } from './interim-version.ts';
import { findLargeRemoval } from './removal.ts';
import { type Change, tryReadServed } from './removal-change.ts';
import { planRenewals } from './renewals.ts';
import { comparePoints } from './renewals-points.ts';
import { firstExpiry } from './validity.ts';

/**
 * The fields to update in the stored hold record, and whether the hold is over. The hold `endsAt`
 * one margin before served content `expiresAt`; without these, it has no end time. `interim` is
 * set only if a new interim version has to be served.
 */
type HoldDecision = Pick<HeldVersion, 'expiresAt' | 'endsAt' | 'interim'> & {
  readonly hasEnded?: boolean;
};

/** A held update is tried again until it is accepted, and its exact count takes seconds. */
let lastMeasure: { rule: RemovalRule; snapshots: string; removal: Removal } | undefined;

/**
 * Returns if the update may be published, and throws if it is held.
 * @returns a warning if it is published only because the served content would become invalid.
 * @throws SourceError after it has stored the hold record for `--accept`. The error is
 *   an InterimReady if the caller should serve an interim version.
 */
export async function enforceHold(
  setup: Setup,
  rule: RemovalRule,
  change: Change,
): Promise<string | undefined> {
  const { stateDir } = setup;
  const [served, offered] = [change.before.notification, change.after.notification];
  const snapshots = `${served.snapshot.hash} ${offered.snapshot.hash}`;
  const isMeasured = lastMeasure?.rule === rule && lastMeasure.snapshots === snapshots;
  const removal = isMeasured ? lastMeasure?.removal : await findLargeRemoval(setup, change, rule);
  lastMeasure = removal && { rule, snapshots, removal };
  if (!removal || mayPublish(setup, rule, [served, offered], removal)) return undefined;
  const previousRecord = readHeld(stateDir);
  const baseRecord = buildHoldRecord(offered, removal, previousRecord, setup.now());
  const decisionPerCa = rule.passesRenewals
    ? await holdExceptRenewals(setup, rule, change, baseRecord)
    : undefined;
  const { hasEnded, ...decision } =
    decisionPerCa ?? (await holdAllCas(setup, rule, change, previousRecord));
  const record = { ...baseRecord, ...decision };
  const description = describeHeld(record, rule);
  if (hasEnded) {
    const because = record.expiresAt
      ? `expires at ${record.expiresAt}`
      : 'is refused by validators';
    return `published without --accept, because served content ${because}: ${description}`;
  }
  if (JSON.stringify(previousRecord) !== JSON.stringify(record)) writeHeld(stateDir, record);
  if (decision.interim) throw new InterimReady(`an interim version is due: ${description}`);
  const until = record.endsAt === undefined ? '' : ` until ${record.endsAt}`;
  throw refuse(`held${until}: ${description}; to let it through: krillsync --accept ${stateDir}`);
}

const isoTime = (seconds: number): string => new Date(seconds * 1000).toISOString();
const secondsOf = (time: string | undefined): number | undefined =>
  time === undefined ? undefined : Date.parse(time) / 1000;
const holdTimesFor = (expiry: number | undefined, margin: number) =>
  expiry === undefined ? {} : { expiresAt: isoTime(expiry), endsAt: isoTime(expiry - margin) };
const snapshotPathOf = ({ pathOf, notification }: Change['before']) =>
  pathOf(notification.snapshot);

/**
 * Holds the whole update. The served version then stays the same, so the expiry in the previous
 * record is reused. If the served manifests cannot be read, the hold has no end time.
 */
async function holdAllCas(
  setup: Setup,
  { marginSeconds }: RemovalRule,
  change: Change,
  previousRecord: HeldVersion | undefined,
): Promise<HoldDecision> {
  if (marginSeconds === undefined) return {};
  const readFirstExpiry = () =>
    firstExpiry(snapshotPathOf(change.before), setup.now() / 1000, setup.stop);
  const holdTimes = holdTimesFor(
    secondsOf(previousRecord?.expiresAt) ?? (await tryReadServed(setup, readFirstExpiry)),
    marginSeconds,
  );
  return { ...holdTimes, hasEnded: isHoldExpired(holdTimes, setup) };
}

/**
 * Holds the update, but writes an interim version if some CAs cannot wait.
 * @returns undefined if the served snapshot cannot be read.
 */
async function holdExceptRenewals(
  setup: Setup,
  rule: RemovalRule,
  change: Change,
  { since: heldSince, interim: lastInterim }: HeldVersion,
): Promise<HoldDecision | undefined> {
  // The default only satisfies the type: the command line refuses this mode without a margin.
  const { marginSeconds: margin = 0, graceSeconds: grace = 0 } = rule;
  const served = change.before.notification;
  const snapshots = [snapshotPathOf(change.before), snapshotPathOf(change.after)] as const;
  const points = await tryReadServed(setup, () => comparePoints(...snapshots, setup.stop));
  if (points === undefined) return undefined;
  const now = setup.now() / 1000;
  // An interim version that did not reach the clients is made again at once.
  const isLastInterimServed = lastInterim?.session === served.session;
  const lastInterimAt = isLastInterimServed ? secondsOf(lastInterim.at) : undefined;
  const since = secondsOf(heldSince) ?? now;
  // The plan batches releases by `lastInterimAt`, because each makes all clients fetch a snapshot.
  const plan = planRenewals(points, margin, { now, since, grace, lastInterimAt });
  const holdTimes = holdTimesFor(plan.expiry, margin);
  if (plan.hasEnded || plan.releasedPoints.size === 0)
    return { ...holdTimes, hasEnded: plan.hasEnded };

  const interimVersion = await writeInterim(setup, snapshots, plan.releasedPoints);
  const interimFiles = versionFiles(
    { ...setup, rrdpDir: interimDirectory(setup.stateDir) },
    interimVersion,
  );
  // The interim version may already contain the large removal. Then nothing is left to hold.
  const remainingRemoval = await findLargeRemoval(setup, { ...change, before: interimFiles }, rule);
  if (!remainingRemoval) {
    // A CA is released because its manifest expires soon, or because the update removes objects
    // that validators refuse. Only the first case has an expiry time to report.
    const endsByExpiry = plan.expiry !== undefined && plan.expiry - margin <= now;
    return endsByExpiry ? { ...holdTimes, hasEnded: true } : { hasEnded: true };
  }
  // The RRDP session ID of an interim version is a hash of its content.
  const isAlreadyServed = interimVersion.session === served.session;
  if (isAlreadyServed) return holdTimes;
  // The base is the last version that clients got before any interim version of this hold.
  const base = lastInterim?.base ?? { session: served.session, serial: served.serial };
  return { ...holdTimes, interim: { session: interimVersion.session, at: isoTime(now), base } };
}
