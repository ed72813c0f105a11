/** Route origin validation, as RFC 6811 defines it. */
import { coveringPrefixes } from '@krillmanager/core';
import type { Vrp } from './roa-text.ts';

/** An announcement in BGP. */
export interface Route {
  readonly asn: number;
  readonly prefix: string;
}

/** A VRP for AS0 only covers: it authorises no route. */
const allowsLengthOf = ({ asn, max_length }: Vrp, prefix: string): boolean =>
  asn !== 0 && Number(prefix.split('/')[1]) <= max_length;

export function routeValidator(vrps: readonly Vrp[]) {
  const coveringVrps = coveringPrefixes(vrps);
  return ({ asn, prefix }: Route): 'valid' | 'invalid' | 'not-found' => {
    const covering = coveringVrps(prefix);
    if (covering.length === 0) return 'not-found';
    const isMatched = covering.some((vrp) => vrp.asn === asn && allowsLengthOf(vrp, prefix));
    return isMatched ? 'valid' : 'invalid';
  };
}

/**
 * The rule of `roas apply` and of the hold: a removed VRP is replaced, and so not lost, if a new one
 * authorises its prefix for some AS. To cover it is not enough, because that makes its routes invalid.
 */
export function replacementTest(added: readonly Vrp[]): (removed: Vrp) => boolean {
  const coveringVrps = coveringPrefixes(added);
  return ({ prefix }) => coveringVrps(prefix).some((vrp) => allowsLengthOf(vrp, prefix));
}
