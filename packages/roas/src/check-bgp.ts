import { coveringPrefixes, messageOf } from '@krillmanager/core';
import type { BgpEntry, KrillApi } from '@krillmanager/krill-api';
import type { ObservedCa, RoaStep } from './plan-roas.ts';
import { payloadOf, type Roa, roaText } from './roa.ts';
import { type Route, routeText } from './routes-record.ts';

export interface BgpCheck {
  readonly invalid: readonly Route[];
  /** Why the routes were not checked; null if Krill has compared them. */
  readonly notChecked: string | null;
}

export const notChecked = (why: string): BgpCheck => ({ invalid: [], notChecked: why });

/** Krill's time grows with the square of the ROAs in the question. */
const maxRoas = 20_000;
/** For each ROA in its answer, an unpatched Krill copies the signed object, which may have all prefixes of that AS. */
export const maxCopiedPrefixes = 1_000_000;

const tooLarge = notChecked("too many ROAs for Krill's comparison");

type Api = Pick<KrillApi, 'analyseRoas'>;

/** The routes that are not invalid with the current ROAs, and would be with the planned ones. */
export async function checkBgp(
  { ca, added, removed }: Pick<RoaStep, 'ca' | 'added' | 'removed'>,
  { current, holds }: ObservedCa,
  api: Api,
): Promise<BgpCheck> {
  if (current.length + added.length > maxRoas) return tooLarge;
  const before = overlapping(current, [...added, ...removed]).filter(({ prefix }) => holds(prefix));
  if (copiedPrefixes(current, before) > maxCopiedPrefixes) return tooLarge;
  const removedTexts = new Set(removed.map(roaText));
  const after = [...before.filter((roa) => !removedTexts.has(roaText(roa))), ...added];
  const currentCheck = await analyse(ca, current, before, api);
  if (currentCheck.notChecked !== null) return currentCheck;
  const plannedCheck = await analyse(ca, current, after, api);
  const alreadyInvalid = new Set(currentCheck.invalid.map(routeText));
  return {
    ...plannedCheck,
    invalid: plannedCheck.invalid.filter((route) => !alreadyInvalid.has(routeText(route))),
  };
}

/** The routes that are invalid with the current ROAs, whatever their origin. */
export async function checkCurrentRoutes(
  ca: string,
  { current, holds }: ObservedCa,
  api: Api,
): Promise<BgpCheck> {
  if (current.length > maxRoas) return tooLarge;
  const held = current.filter(({ prefix }) => holds(prefix));
  if (held.length === 0) return { invalid: [], notChecked: null };
  if (copiedPrefixes(current, held) > maxCopiedPrefixes) return tooLarge;
  return analyse(ca, current, held, api);
}

export function copiedPrefixes(
  current: readonly Pick<Roa, 'asn'>[],
  asked: typeof current,
): number {
  const byAsn = Map.groupBy(current, ({ asn }) => asn);
  return asked.reduce((sum, { asn }) => sum + (byAsn.get(asn)?.length ?? 0), 0);
}

/** The routes that are invalid if `roas` replace the current ones. */
async function analyse(
  ca: string,
  current: readonly Roa[],
  roas: readonly Roa[],
  api: Api,
): Promise<BgpCheck> {
  // All ROAs are replaced: given only the difference, Krill would overlook less specific ROAs that stay.
  const update = { removed: current.map(payloadOf), added: roas.map(payloadOf) };
  try {
    const entries = await api.analyseRoas(ca, update);
    return entries.some(({ state }) => state === 'roa_no_announcement_info')
      ? notChecked('Krill has no BGP data')
      : { invalid: invalidRoutes(entries), notChecked: null };
  } catch (error) {
    return notChecked(messageOf(error));
  }
}

/** The current ROAs that cover a changed prefix or lie within one. Only they matter for the affected routes. */
function overlapping(current: readonly Roa[], changed: readonly Roa[]): readonly Roa[] {
  const [currentCovers, changedCovers] = [coveringPrefixes(current), coveringPrefixes(changed)];
  const covering = new Set(changed.flatMap(({ prefix }) => currentCovers(prefix)));
  return current.filter(({ prefix }) => covering.has(prefix) || changedCovers(prefix).length > 0);
}

/** "Disallowed" is invalid by a ROA for AS0. */
const invalidRoutes = (entries: readonly BgpEntry[]): BgpCheck['invalid'] =>
  entries
    .filter(({ state }) => /^announcement_(invalid|disallowed)/.test(state))
    .map(({ asn, prefix }) => ({ asn, prefix }));

export function describeBgp({ invalid, notChecked: why }: BgpCheck): readonly string[] {
  if (why !== null) return [`not checked: ${why}`];
  if (invalid.length === 0) return ['no announced route would become invalid'];
  return invalid.map((route) => `${routeText(route)} would become invalid`);
}
