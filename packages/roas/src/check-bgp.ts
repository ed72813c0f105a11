import { coveringPrefixes, messageOf } from '@krillmanager/core';
import type { BgpEntry, KrillApi } from '@krillmanager/krill-api';
import type { ObservedCa, RoaStep } from './plan-roas.ts';
import { payloadOf, type Roa, roaText } from './roa.ts';

export interface BgpCheck {
  /** Routes that are not invalid now, and would be. */
  readonly invalid: readonly Pick<BgpEntry, 'asn' | 'prefix'>[];
  /** Why; null if Krill has compared. */
  readonly notChecked: string | null;
}

export const notChecked = (why: string): BgpCheck => ({ invalid: [], notChecked: why });

/** Krill's time grows with the square of the ROAs in the question. */
const maxRoas = 20_000;
/** With each ROA, Krill copies its whole object, which may have all prefixes of that AS. */
const maxCopiedPrefixes = 1_000_000;

/** Lets Krill validate the announced routes with the present ROAs, and with the planned ones. */
export async function checkBgp(
  { ca, added, removed }: Pick<RoaStep, 'ca' | 'added' | 'removed'>,
  { present, holds }: ObservedCa,
  api: Pick<KrillApi, 'analyseRoas'>,
): Promise<BgpCheck> {
  const tooLarge = notChecked("too many ROAs for Krill's comparison");
  if (present.length + added.length > maxRoas) return tooLarge;
  const before = overlapping(present, [...added, ...removed]).filter(({ prefix }) => holds(prefix));
  const byAsn = Map.groupBy(present, ({ asn }) => asn);
  const copied = before.reduce((sum, { asn }) => sum + (byAsn.get(asn)?.length ?? 0), 0);
  if (copied > maxCopiedPrefixes) return tooLarge;
  const gone = new Set(removed.map(roaText));
  const after = [...before.filter((roa) => !gone.has(roaText(roa))), ...added];
  // Asked for the bare difference, Krill would overlook less specific ROAs that stay.
  const analyse = (roas: readonly Roa[]) =>
    api.analyseRoas(ca, { removed: present.map(payloadOf), added: roas.map(payloadOf) });
  const lacksData = ({ state }: BgpEntry): boolean => state === 'roa_no_announcement_info';
  try {
    const [now, then] = [await analyse(before), await analyse(after)];
    if (now.some(lacksData) || then.some(lacksData)) return notChecked('Krill has no BGP data');
    const known = new Set(invalidRoutes(now).map(routeText));
    return {
      invalid: invalidRoutes(then).filter((route) => !known.has(routeText(route))),
      notChecked: null,
    };
  } catch (error) {
    return notChecked(messageOf(error));
  }
}

/** Only these ROAs matter for the routes that the change touches. */
function overlapping(present: readonly Roa[], changed: readonly Roa[]): readonly Roa[] {
  const [presentAbove, changedAbove] = [coveringPrefixes(present), coveringPrefixes(changed)];
  const above = new Set(changed.flatMap(({ prefix }) => presentAbove(prefix)));
  return present.filter(({ prefix }) => above.has(prefix) || changedAbove(prefix).length > 0);
}

/** "Disallowed" is invalid by a ROA for AS0. */
const invalidRoutes = (entries: readonly BgpEntry[]): BgpCheck['invalid'] =>
  entries
    .filter(({ state }) => /^announcement_(invalid|disallowed)/.test(state))
    .map(({ asn, prefix }) => ({ asn, prefix }));

const routeText = ({ asn, prefix }: BgpCheck['invalid'][number]): string =>
  `${prefix} from AS${asn}`;

export function describeBgp({ invalid, notChecked: why }: BgpCheck): readonly string[] {
  if (why !== null) return [`not checked: ${why}`];
  if (invalid.length === 0) return ['no announced route would become invalid'];
  return invalid.map((route) => `${routeText(route)} would become invalid`);
}
