import {
  count,
  dayMs,
  type Fault,
  fault,
  hourMs,
  listNames,
  mebibyte,
  onVolume,
  paths,
  publisherRemoval,
} from '@krillmanager/core';
import { objectMaxBytes } from '@krillmanager/core/validator-limits';
import type { OutgrownLimits, OversizedPublisher } from './find-oversized.ts';
import type { LargeObject, RefusedObjects } from './find-refused.ts';
import type { Removal } from './removed-objects.ts';
import type { Restriction } from './restrict-publishers.ts';

/** Why refused objects are still in the repository. */
export type RemovalObstacle =
  'off' | 'own' | 'shared' | 'pending' | 'paused' | 'budget' | { readonly failure: string };

export interface PublisherProblems {
  readonly refused: readonly (RefusedObjects & { readonly obstacle: RemovalObstacle })[];
  readonly removals: readonly Removal[];
  readonly oversized: readonly (OversizedPublisher & { readonly isOwn: boolean })[];
  /** `isOwn`: most objects belong to CAs of this Krill. */
  readonly outgrown?: (OutgrownLimits & { readonly isOwn: boolean }) | undefined;
  readonly large?: readonly LargeObject[];
  readonly restrictions?: ReadonlyMap<string, Restriction>;
}

/** Long enough for an alert. After that a removal is a note, so that one mistake does not hide other faults. */
const removalFaultMs = hourMs;
const removalNoteMs = 7 * dayMs;

/** One fault of each kind, so that many publishers do not crowd out Krill's other problems. */
export function publisherFindings(problems: PublisherProblems, nowMs: number) {
  const { refused, removals, oversized, outgrown, large = [], restrictions } = problems;
  const incidents = removals
    .map((removal) => lastIncident(removal, restrictions?.get(removal.publisher)))
    .filter(({ publisher }) => !refused.some((each) => each.publisher === publisher))
    .filter(({ atMs }) => nowMs - atMs < removalNoteMs)
    .toSorted((a, b) => b.atMs - a.atMs);
  const { fresh = [], old = [] } = Object.groupBy(incidents, ({ atMs }) =>
    nowMs - atMs < removalFaultMs ? 'fresh' : 'old',
  );
  const oversizedCustomers = oversized.filter(({ isOwn }) => !isOwn);
  const oversizedCas = oversized.filter(({ isOwn }) => isOwn);
  const notes = [
    ...combineFaults(old, ({ finding }) => finding),
    ...combineFaults(oversizedCas, oversizedFault),
    ...(outgrown?.isOwn ? [outgrownFault(outgrown)] : []),
    ...combineFaults(large, largeFault),
  ];
  return {
    faults: [
      ...combineFaults(refused, refusedFault),
      ...combineFaults(oversizedCustomers, oversizedFault),
      ...(outgrown && !outgrown.isOwn ? [outgrownFault(outgrown)] : []),
      ...combineFaults(fresh, ({ finding }) => finding),
    ],
    notes: notes.map(({ what, todo }) => `${what}; ${todo}`),
  };
}

/** By publisher: the object that is refused or has just been removed, and why. */
export function refusalsOf({ refused, removals, restrictions }: PublisherProblems, nowMs: number) {
  const refusedMessages = [...(restrictions ?? [])].flatMap(([publisher, { refusal }]) =>
    refusal ? [{ publisher, uri: refusal.uri, why: refusal.reason }] : [],
  );
  const freshRemovals = removals.filter(({ atMs }) => nowMs - atMs < removalFaultMs);
  return new Map(
    [...freshRemovals, ...refusedMessages, ...refused].map(({ publisher, uri, why }) => [
      publisher,
      `${shortenUri(uri)} ${why}`,
    ]),
  );
}

function combineFaults<T extends { readonly publisher: string }>(
  [first, ...others]: readonly T[],
  faultOf: (each: T) => Fault,
): readonly Fault[] {
  if (first === undefined) return [];
  const { what, ...rest } = faultOf(first);
  const names = others.map(({ publisher }) => publisher);
  const also = names.length > 0 ? `. The same goes for ${listNames(names)}` : '';
  return [{ ...rest, what: `${what}${also}` }];
}

const shortenUri = (uri: string): string => (uri.length > 300 ? `${uri.slice(0, 300)}…` : uri);

function refusedFault(refused: PublisherProblems['refused'][number]): Fault {
  const { publisher, uri, why, count: objects, obstacle } = refused;
  const others = objects > 1 ? ` (and ${count(objects - 1, 'more object')})` : '';
  return fault(
    'object-refused',
    `validators refuse RRDP for all CAs, because of the publisher ${publisher}: ${shortenUri(uri)} ${why}${others}`,
    typeof obstacle === 'string'
      ? remedies[obstacle](refused)
      : `its removal has failed (${obstacle.failure}): ${manualRemedy(refused)}`,
  );
}

/** The URI is untrusted and root will paste the command, so only a URI without shell metacharacters is put in it. */
function manualRemedy({ publisher, uri, targets }: RefusedObjects): string {
  const isPlain = targets[0] === uri && /^[\w.:/-]{1,300}$/.test(uri) && !uri.endsWith('/');
  const command = isPlain ? `"krillc pubserver delete ${uri}"` : publisherRemoval(publisher);
  return `let the publisher withdraw it, or run ${command}`;
}

const remedies: Readonly<Record<RemovalObstacle & string, (refused: RefusedObjects) => string>> = {
  off: (refused) =>
    `${manualRemedy(refused)}. With krill.removeRefusedObjects: true, such objects are removed automatically`,
  own: ({ publisher }) =>
    `it belongs to a CA of this Krill, so it is not removed: spread the ROAs of ${publisher} over more CAs, or roll its key if it is a CRL`,
  shared: ({ publisher }) =>
    `its removal would take objects of another publisher: let ${publisher} withdraw it, or see "krillmanager publishers"`,
  paused: (refused) => `its removal waits for "krillmanager resume": ${manualRemedy(refused)}`,
  budget: (refused) => `its removal waits for some minutes: ${manualRemedy(refused)}`,
  pending: () => "it is being removed, and is gone with one of Krill's next serials",
};

const timeText = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '');

/** The removal, or Krill's refusal of a later message. */
function lastIncident(removal: Removal, restriction: Restriction | undefined) {
  const { publisher } = removal;
  if (restriction?.refusal === undefined) {
    return { publisher, atMs: removal.atMs, finding: removedFault(removal, restriction) };
  }
  const { uri, reason, time } = restriction.refusal;
  const atMs = Date.parse(time);
  const finding = fault(
    'object-removed',
    `Krill refused a whole message of the publisher ${publisher} at ${timeText(atMs)}, or validators would refuse RRDP for all CAs: ${uri} ${reason}`,
    `tell the publisher to drop that object. ${renewalRisk(restriction)}`,
  );
  return { publisher, atMs, finding };
}

const renewalRisk = ({ expiryMs }: Restriction): string =>
  Number.isFinite(expiryMs)
    ? `Its renewals may be blocked, and its manifest expires at ${timeText(expiryMs)}`
    : 'It has no manifest in the repository';

const largeFault = ({ publisher, uri, bytes }: LargeObject): Fault =>
  fault(
    'publisher-too-large',
    `the publisher ${publisher} has an object near the limit of ${objectMaxBytes} bytes: ${shortenUri(uri)} has ${bytes}`,
    "let it spread its ROAs over more CAs, or roll its key if that is a CRL. Beyond the limit, older validators refuse RRDP, and krill.removeRefusedObjects removes a customer's object",
  );

export function removedFault(removal: Removal, restriction?: Restriction): Fault {
  const { publisher, uri, why, atMs, removed, copy } = removal;
  const at = timeText(atMs);
  const outlook = restriction
    ? `Krill now refuses its messages with such an object. ${renewalRisk(restriction)}`
    : `If it continues, run ${publisherRemoval(publisher)}`;
  return fault(
    'object-removed',
    `${count(removed, 'object')} of the publisher ${publisher} had to be removed at ${at}, or validators would refuse RRDP for all CAs: ${shortenUri(uri)} ${why}`,
    `tell the publisher, whose own ROAs may be invalid now. The copy is ${paths.volume}/${onVolume.krill}/removed/${copy}. ${outlook}`,
  );
}

export function oversizedFault(oversized: PublisherProblems['oversized'][number]): Fault {
  const { publisher, objects, size, fills, isOwn } = oversized;
  const [room, remedy] =
    fills === 'disk' ? ['the disk', 'add disk space'] : ["Krill's memory", `raise limits.${fills}`];
  return fault(
    'publisher-too-large',
    `the publisher ${publisher} has ${count(objects, 'object')} with ${Math.ceil(size / mebibyte)} MiB, and will fill ${room} if it keeps growing`,
    isOwn ? remedy : `if that size is right, ${remedy}. If not, run ${publisherRemoval(publisher)}`,
  );
}

function outgrownFault({ objects, size, needs }: OutgrownLimits): Fault {
  // Suggest 1.5 times the need, rounded up to 512 MiB.
  const raises = needs.map(
    ({ key, mebibytes }) => `limits.${key} to ${512 * Math.ceil((1.5 * mebibytes) / 512)}`,
  );
  return fault(
    'repository-too-large',
    `the whole repository has ${count(objects, 'object')} with ${Math.ceil(size / mebibyte)} MiB, and is outgrowing Krill's memory`,
    `raise ${raises.join(' and ')} with "krillmanager edit", if the servers have that much memory`,
  );
}
