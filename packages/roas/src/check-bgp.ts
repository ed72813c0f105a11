/** Asks Krill's comparison with BGP. It only answers for the prefixes of a change of ROAs, so each question is one. */
import type { Route } from '@krillmanager/audit/origin-validation';
import { coveringPrefixes, messageOf, minuteMs, until } from '@krillmanager/core';
import { type BgpEntry, type KrillApi, KrillApiError } from '@krillmanager/krill-api';
import { isOutdated } from './plan-again.ts';
import { heldRoas, type ObservedCa, type RoaStep } from './plan-roas.ts';
import type { ApplyTarget, Progress } from './ports.ts';
import { payloadOf, type Roa } from './roa.ts';

export interface BgpCheck {
  readonly invalid: readonly Route[];
  /** Why the routes were not checked; null if Krill has compared them. */
  readonly notChecked: string | null;
}

/** Krill's time grows with the square of the ROAs in the question. */
const maxRoas = 20_000;
/** For each ROA in its answer, an unpatched Krill copies the signed object, which may have all prefixes of that AS. */
export const maxCopiedPrefixes = 1_000_000;

const tooLarge = "too many ROAs for Krill's comparison";
const noData = 'Krill has no BGP data';

/** It is reserved, so no signed object has it, and Krill copies none into its answer. */
const probeAsn = 2 ** 32 - 1;

const lacksData = (entries: readonly BgpEntry[]): boolean =>
  entries.some(({ state }) => state === 'roa_no_announcement_info');

const routesIn = (entries: readonly BgpEntry[], states: RegExp): readonly Route[] =>
  entries.filter(({ state }) => states.test(state)).map(({ asn, prefix }) => ({ asn, prefix }));

/**
 * The announced routes within the CA's present and new ROAs.
 * @throws Error if Krill does not answer, or has other ROAs by now. Neither may pass for "not checked"
 */
export async function findAnnouncedRoutes(
  { ca, added }: Pick<RoaStep, 'ca' | 'added'>,
  observed: ObservedCa,
  { api, clock, comparesWithBgp }: Pick<ApplyTarget, 'api' | 'clock' | 'comparesWithBgp'>,
  progress: Progress,
): Promise<{ readonly routes: readonly Route[]; readonly notChecked: string | null }> {
  if (!comparesWithBgp) return { routes: [], notChecked: 'krill.bgp is off' };
  const probes = probesFor(added, observed);
  if (probes.length === 0) return { routes: [], notChecked: null };
  if (observed.current.length + probes.length > maxRoas)
    return { routes: [], notChecked: tooLarge };
  const analyse = () =>
    api.analyseRoas(ca, { removed: observed.current.map(payloadOf), added: probes });
  let entries: readonly BgpEntry[] = [];
  const hasFinalAnswer = async (): Promise<boolean> => {
    if (await api.isLoadingBgp(ca)) {
      progress.log('waiting until Krill has loaded its BGP data, two minutes at most …');
      return false;
    }
    entries = await analyse();
    // Krill may have restarted between the two questions.
    return !lacksData(entries) || !(await api.isLoadingBgp(ca));
  };
  try {
    // Krill itself ends the wait after two minutes. Only one that keeps restarting reaches this limit.
    await until(hasFinalAnswer, { clock, timeoutMs: 5 * minuteMs, what: "Krill's BGP data" });
  } catch (error) {
    const isRefusal = error instanceof KrillApiError && error.status < 500 && !isOutdated(error);
    if (isRefusal) return { routes: [], notChecked: messageOf(error) };
    throw error;
  }
  return {
    routes: routesIn(entries, /^announcement_/),
    notChecked: lacksData(entries) ? noData : null,
  };
}

/** ROAs that bring the new prefixes into the question. Krill needs one at least to say that it has no data. */
function probesFor(added: readonly Roa[], observed: ObservedCa) {
  const held = heldRoas(observed);
  const coveringRoas = coveringPrefixes(held);
  const roas = [
    ...held.slice(0, 1),
    ...added.filter(({ prefix }) => coveringRoas(prefix).length === 0),
  ];
  return [...new Set(roas.map(({ prefix }) => prefix))].map((prefix) => ({
    asn: probeAsn,
    prefix,
    max_length: Number(prefix.split('/')[1]),
  }));
}

/** The routes that are invalid with the current ROAs, whatever their origin. @throws Error if Krill does not answer */
export async function checkCurrentRoutes(
  ca: string,
  observed: ObservedCa,
  api: Pick<KrillApi, 'analyseRoas'>,
): Promise<BgpCheck> {
  const [{ current }, held] = [observed, heldRoas(observed)];
  if (held.length === 0) return { invalid: [], notChecked: null };
  if (current.length > maxRoas || copiedPrefixes(current, held) > maxCopiedPrefixes)
    return { invalid: [], notChecked: tooLarge };
  const update = { removed: current.map(payloadOf), added: held.map(payloadOf) };
  const entries = await api.analyseRoas(ca, update);
  // "Disallowed" is invalid by a ROA for AS0.
  const invalid = routesIn(entries, /^announcement_(invalid|disallowed)/);
  return { invalid, notChecked: lacksData(entries) ? noData : null };
}

export function copiedPrefixes(
  current: readonly Pick<Roa, 'asn'>[],
  asked: typeof current,
): number {
  const byAsn = Map.groupBy(current, ({ asn }) => asn);
  return asked.reduce((sum, { asn }) => sum + (byAsn.get(asn)?.length ?? 0), 0);
}
