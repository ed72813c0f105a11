/**
 * Converts ROAs to one canonical text, so that configured and published ROAs can be compared as
 * strings. It is krillc's notation: "192.0.2.0/24 => 64496", or "2001:db8::/32-48 => 64496".
 */

import { canonicalAddress, coveringPrefixes, resourceRange } from '@krillmanager/core';
import { containsRange, type Resources } from './resources.ts';

/** @param stored as Krill stores it */
export function configuredRoa(stored: string): string {
  const [prefix = '', asn] = stored.split(' => ');
  // Krill before 0.9 omitted a maximum length that equals the prefix length.
  const [address = '', length, maxLength = length] = prefix.split(/[/-]/);
  return formatRoa(address, length, maxLength, asn);
}

/**
 * @param key a VRP as krillsync's parser gives it: AS, address size (32 or 128 bits), prefix in
 *   hex, length and maximum length
 */
export function publishedRoa(key: string): string {
  const [asn, bits, hex = '', length, maxLength] = key.split(/[ /-]/);
  const digits = hex.padEnd(Number(bits) / 4, '0');
  const address =
    bits === '32' ? Buffer.from(digits, 'hex').join('.') : digits.replaceAll(/(.{4})(?!$)/g, '$1:');
  return formatRoa(address, length, maxLength, asn);
}

/**
 * @param keys VRPs in the form that `publishedRoa` takes
 * @returns a test for whether a VRP's prefix equals, or lies within, the prefix of one of `keys`
 */
export function prefixCoverTest(keys: ReadonlySet<string>): (key: string) => boolean {
  const findCovering = coveringPrefixes(
    [...keys].map((key) => ({ prefix: prefixOf(publishedRoa(key)) })),
  );
  return (key) => keys.size > 0 && findCovering(prefixOf(publishedRoa(key))).length > 0;
}

const prefixOf = (roa: string): string => roa.split(/[ -]/)[0] ?? '';

function formatRoa(
  address: string,
  ...[length, maxLength, asn]: readonly (string | undefined)[]
): string {
  return `${canonicalAddress(address)}/${length}${maxLength === length ? '' : `-${maxLength}`} => ${asn}`;
}

export function isRoaCovered(roa: string, resources: Resources): boolean {
  const { bits, first, last } = resourceRange(prefixOf(roa));
  return containsRange(resources, bits, [first, last]);
}
