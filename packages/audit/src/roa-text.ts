/**
 * Converts ROAs to one canonical text, so that configured and published ROAs can be compared as
 * strings. It is krillc's notation: "192.0.2.0/24 => 64496", or "2001:db8::/32-48 => 64496".
 */

import { canonicalAddress, resourceRange } from '@krillmanager/core';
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

export interface Vrp {
  readonly asn: number;
  readonly prefix: string;
  readonly max_length: number;
}

export function parseRoaText(text: string): Vrp {
  const [range = '', asn] = text.split(' => ');
  const [prefix = '', longest = prefix.split('/')[1]] = range.split('-');
  return { asn: Number(asn), prefix, max_length: Number(longest) };
}

function formatRoa(
  address: string,
  ...[length, maxLength, asn]: readonly (string | undefined)[]
): string {
  return `${canonicalAddress(address)}/${length}${maxLength === length ? '' : `-${maxLength}`} => ${asn}`;
}

export function isRoaCovered(roa: string, resources: Resources): boolean {
  const { bits, first, last } = resourceRange(parseRoaText(roa).prefix);
  return containsRange(resources, bits, [first, last]);
}
