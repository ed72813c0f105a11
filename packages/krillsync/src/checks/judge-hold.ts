import { refuse } from '../krillsync-error.ts';
import { firstExpiry } from '../objects/next-update.ts';
import type { Setup } from '../setup.ts';
import { versionFiles } from '../update/rrdp-directory.ts';
import {
  describeHeld,
  type HeldVersion,
  isLarge,
  isOver,
  mayPass,
  noteOf,
  type RemovalRule,
  readHeld,
  writeHeld,
} from './hold.ts';
import { InterimReady, interimDirectory, writeInterim } from './interim-version.ts';
import { type Change, removalOf, tolerantly } from './removal.ts';
import { comparePoints, planRenewals } from './renewals.ts';

/** How a hold goes on: the changes of its note, and whether it is over. */
type Course = Pick<HeldVersion, 'expiresAt' | 'endsAt' | 'interim'> & { readonly isOver?: boolean };

/**
 * Lets an update pass if it removes little or was accepted. It can be accepted for this node, or
 * for all nodes that share a barrier. Until clients get an accepted version, later versions also
 * pass. They must not remove so much more that this alone would be held.
 *
 * @returns a warning if the update passes only because the served content would expire.
 * @throws KrillsyncError (source) after it has written the note for `accept`. It is an InterimReady
 * if some CAs cannot wait.
 */
export async function requireAccepted(
  setup: Setup,
  rule: RemovalRule,
  change: Change,
): Promise<string | undefined> {
  const { stateDir } = setup;
  const [served, offered] = [change.before.notification, change.after.notification];
  const removal = await removalOf(setup, change, rule);
  if (mayPass(setup, rule, [served, offered], removal)) return undefined;
  const before = readHeld(stateDir);
  const begun = noteOf(offered, removal, before, setup.now());
  const { isOver: hasEnded, ...course } =
    (rule.passesRenewals ? await passRenewals(setup, rule, change, begun) : undefined) ??
    (await holdAll(setup, rule, change, before));
  const note = { ...begun, ...course };
  const what = describeHeld(note, rule);
  if (hasEnded) {
    const because = note.expiresAt ? `expires at ${note.expiresAt}` : 'is refused by validators';
    return `published without --accept, because served content ${because}: ${what}`;
  }
  if (JSON.stringify(before) !== JSON.stringify(note)) writeHeld(stateDir, note);
  if (course.interim) throw new InterimReady(`an interim version is due: ${what}`);
  const until = note.endsAt === undefined ? '' : ` until ${note.endsAt}`;
  throw refuse(`held${until}: ${what}; to let it through: krillsync --accept ${stateDir}`);
}

const isoTime = (seconds: number): string => new Date(seconds * 1000).toISOString();
const secondsOf = (time: string | undefined): number | undefined =>
  time === undefined ? undefined : Date.parse(time) / 1000;
const endFor = (expiry: number | undefined, margin: number) =>
  expiry === undefined ? {} : { expiresAt: isoTime(expiry), endsAt: isoTime(expiry - margin) };
const snapshotOf = ({ pathOf, notification }: Change['before']) => pathOf(notification.snapshot);

/** The served version stays the same, so its manifests are read only once. */
async function holdAll(
  setup: Setup,
  { marginSeconds }: RemovalRule,
  change: Change,
  before: HeldVersion | undefined,
): Promise<Course> {
  if (marginSeconds === undefined) return {};
  const read = () => firstExpiry(snapshotOf(change.before), setup.now() / 1000, setup.stop);
  const end = endFor(
    secondsOf(before?.expiresAt) ?? (await tolerantly(setup, read)),
    marginSeconds,
  );
  return { ...end, isOver: isOver(end, setup) };
}

/** @returns undefined if the served snapshot cannot be read. */
async function passRenewals(
  setup: Setup,
  rule: RemovalRule,
  change: Change,
  { since, interim }: HeldVersion,
): Promise<Course | undefined> {
  const { marginSeconds: margin = 0 } = rule;
  const { session, serial } = change.before.notification;
  const snapshots = [snapshotOf(change.before), snapshotOf(change.after)] as const;
  const points = await tolerantly(setup, () => comparePoints(...snapshots, setup.stop));
  if (points === undefined) return undefined;
  const now = setup.now() / 1000;
  // An interim version that did not reach the clients is made again at once.
  const lastPassed = interim?.session === session ? secondsOf(interim.at) : undefined;
  const plan = planRenewals(points, margin, { now, since: secondsOf(since) ?? now, lastPassed });
  const end = endFor(plan.expiry, margin);
  if (plan.isOver || plan.passing.size === 0) return { ...end, isOver: plan.isOver };

  const next = await writeInterim(setup, snapshots, plan.passing);
  const files = versionFiles({ ...setup, rrdpDir: interimDirectory(setup.stateDir) }, next);
  const isRestHeld = isLarge(await removalOf(setup, { ...change, before: files }, rule), rule);
  if (isRestHeld && next.session !== session) {
    const base = interim?.base ?? { session, serial };
    return { ...end, interim: { session: next.session, at: isoTime(now), base } };
  }
  if (isRestHeld) return end;
  return { ...((plan.expiry ?? Infinity) - margin <= now && end), isOver: true };
}
