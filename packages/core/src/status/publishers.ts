/**
 * The publishers of Krill's repository. Krill's supervisor stores facts about them on the volume.
 * Their states and owners depend on the time and the settings, so each reader derives them.
 *
 * Invariant: a publisher is the operator's own unless it is known to be a third party.
 */

import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { hourMs, minuteMs } from '../base/units.ts';
import { hasIndependentPublishers } from '../config/changed-defaults.ts';
import { manifestWarningMs } from '../config/krill-settings.ts';
import type { ClusterSettings } from '../config/settings.ts';

const time = () => field.number.min(-8e15).max(8e15);

export type Publisher = PublisherList['publishers'][number];
export type PublisherList = RecordOf<typeof publisherListSchema>;
export const publisherListSchema = recordOf(() => ({
  session: field.text,
  serial: field.number,
  atMs: time(),
  publishers: field.list({
    name: field.text.regex(/^[-\w/\\]{1,255}$/),
    /** "local" is a CA or the trust anchor of this Krill, or was one until `caDeletedAtMs`. */
    origin: field.word<'local' | 'remote' | 'unknown'>(),
    caDeletedAtMs: field.orUnknown(time()),
    /** A removed publisher stays listed for a while, because its withdrawal may still be held. */
    removedAtMs: field.orUnknown(time()),
    objects: field.number,
    bytes: field.number,
    /** Null if it has no readable manifest. */
    manifests: field
      .object({
        /** The latest thisUpdate, and the earliest nextUpdate. */
        issuedAtMs: time(),
        expiresAtMs: time(),
        /** The earliest nextUpdate that has not passed, or else the latest. */
        validUntilMs: time(),
      })
      .nullable(),
    /** Which of its objects is refused, and why. */
    refusal: field.textOrNull,
  }),
}));

/** While Krill runs, the supervisor writes even an unchanged list this often. */
export const publisherListEveryMs = 5 * minuteMs;

export const isListOutdated = ({ atMs }: PublisherList, nowMs: number): boolean =>
  Math.abs(nowMs - atMs) > 3 * publisherListEveryMs;

/** The most urgent comes first. */
export const publisherStates = [
  'refused',
  'premature',
  'expiring',
  'expired',
  'empty',
  'current',
] as const;
export type PublisherState = (typeof publisherStates)[number];

type Settings = Pick<ClusterSettings, 'krill' | 'publishers' | 'defaultsVersion'>;

/** Whether a publisher is known to be neither a CA of this Krill nor in `publishers.own`. */
export const isForeignPublisher = ({ name, origin }: Publisher, settings: Settings): boolean =>
  origin === 'remote' && !settings.publishers?.own?.includes(name);

export const isThirdParty = (publisher: Publisher, settings: Settings): boolean =>
  hasIndependentPublishers(settings) && isForeignPublisher(publisher, settings);

/** The present publishers with their states, those with problems first. */
export const assessPublishers = (
  { publishers }: PublisherList,
  settings: Settings,
  nowMs: number,
) =>
  publishers
    .filter(({ removedAtMs }) => removedAtMs === undefined)
    .map((publisher) => ({
      ...publisher,
      state: stateOf(publisher, settings, nowMs),
      isOwn: !isThirdParty(publisher, settings),
    }))
    .toSorted(
      (a, b) =>
        publisherStates.indexOf(a.state) - publisherStates.indexOf(b.state) ||
        Number(b.isOwn) - Number(a.isOwn) ||
        (a.name < b.name ? -1 : 1),
    );

export type AssessedPublisher = ReturnType<typeof assessPublishers>[number];

export const countByState = (publishers: readonly AssessedPublisher[]) =>
  publisherStates.map(
    (state) => [state, publishers.filter((each) => each.state === state).length] as const,
  );

function stateOf(
  { origin, manifests, refusal }: Publisher,
  settings: Settings,
  nowMs: number,
): PublisherState {
  if (refusal !== null) return 'refused';
  if (manifests === null) return 'empty';
  const { issuedAtMs, expiresAtMs } = manifests;
  if (issuedAtMs > nowMs + minuteMs) return 'premature';
  if (expiresAtMs <= nowMs) return 'expired';
  // Another CA's timing is unknown. Krill's default renews with a third of the lifetime left, so warn at a sixth.
  const warningMs =
    origin === 'local'
      ? manifestWarningMs(settings)
      : Math.min(4 * hourMs, (expiresAtMs - issuedAtMs) / 6);
  return expiresAtMs - nowMs < warningMs ? 'expiring' : 'current';
}

/** The command, in quotes. A handle may begin like an option. */
export const publisherRemoval = (name: string): string =>
  `"krillc pubserver publishers remove --publisher${name.startsWith('-') ? '=' : ' '}${name}"`;

/** What the operator can do about its state; null if nothing is needed. */
export function publisherAdvice({
  name,
  state,
  origin,
  caDeletedAtMs,
  objects,
  manifests,
}: AssessedPublisher): string | null {
  if (state === 'current' || (state === 'empty' && objects === 0)) return null;
  if (origin === 'local' && caDeletedAtMs === undefined)
    return 'it is a CA of this Krill: see "krillc issues" and "krillmanager audit"';
  const hasNewerManifest = manifests !== null && manifests.issuedAtMs > manifests.expiresAtMs;
  const request = hasNewerManifest ? ' to withdraw that manifest, because it has a newer one' : '';
  return {
    empty: 'validators ignore objects without a manifest: tell its operator',
    refused: 'ask its operator to drop that object',
    premature: "ask its operator to correct the CA's clock, and to publish again",
    expiring: 'ask its operator whether the CA runs and reaches this repository',
    expired: `ask its operator${request}. If the CA is gone, run ${publisherRemoval(name)}`,
  }[state];
}

/** "a, b, c, d, e and 2 more" */
export function listNames(names: readonly string[], maxNames = 5): string {
  const more = names.length > maxNames ? ` and ${names.length - maxNames} more` : '';
  return `${names.slice(0, maxNames).join(', ')}${more}`;
}

/**
 * The publisher in whose directory an object is. A handle may contain slashes, so the longest one
 * counts. Undefined for the top of the repository, where only the publisher "ta" can write.
 */
export function publisherAt(
  uri: string,
  base: string,
  names: ReadonlySet<string>,
): string | undefined {
  const path = uri.slice(base.length, base.length + 256);
  for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
    if (names.has(path.slice(0, end))) return path.slice(0, end);
  }
  return undefined;
}
