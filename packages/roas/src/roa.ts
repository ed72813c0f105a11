import { configuredRoa, parseRoaText } from '@krillmanager/audit/roa-text';
import { prefixBits, printable } from '@krillmanager/core';
import type { RoaConfiguration, RoaPayload } from '@krillmanager/krill-api';

export interface Roa extends RoaPayload {
  readonly ca: string;
  /** Empty if it has none. */
  readonly comment: string;
}

/** "192.0.2.0/24-28 => 64496", as krillc and the audit write it. Equal VRPs have equal texts. */
export const roaText = ({ asn, prefix, max_length }: RoaPayload): string =>
  `${prefix}${prefix.endsWith(`/${max_length}`) ? '' : `-${max_length}`} => ${asn}`;

/** @param text as Krill stores it */
export const storedRoa = (ca: string, text: string, comment?: string | null): Roa => ({
  ca,
  ...parseRoaText(configuredRoa(text)),
  comment: comment ?? '',
});

export const listedRoa = (ca: string, { asn, prefix, max_length, comment }: RoaConfiguration) =>
  storedRoa(
    ca,
    `${prefix}${typeof max_length === 'number' ? `-${max_length}` : ''} => ${asn}`,
    comment,
  );

export const describeRoa = (roa: Roa): string =>
  `${roaText(roa)}${roa.comment && `  # ${printable(roa.comment)}`}`;

export const payloadOf = ({ asn, prefix, max_length }: RoaPayload): RoaPayload => ({
  asn,
  prefix,
  max_length,
});

/** The order does not depend on the locale, so a file in git changes only with the ROAs. */
export function sortRoas(roas: readonly Roa[]): readonly Roa[] {
  const compare = (a: string, b: string): number => Number(a > b) - Number(a < b);
  return roas
    .map((roa) => [roa, prefixBits(roa.prefix)] as const)
    .sort(
      ([a, aBits], [b, bBits]) =>
        compare(a.ca, b.ca) ||
        a.asn - b.asn ||
        compare(aBits, bBits) ||
        a.max_length - b.max_length,
    )
    .map(([roa]) => roa);
}
