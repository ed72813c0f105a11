/** Parses the IP and AS resources of a certificate (RFC 3779), and tests whether they contain others. */

import {
  allChildren,
  childAt,
  type Element,
  readElement,
  tags,
} from '@krillmanager/rrdp/objects/der';

/** The first and the last number. */
type Range = readonly [bigint, bigint];

/**
 * The key, called `bits` below, is the address length: 32 for IPv4 and 128 for IPv6. AS numbers
 * have the placeholder `asNumbers`. Null means "inherit", and contains everything.
 */
export type Resources = ReadonlyMap<number, readonly Range[] | null>;

export const asNumbers = 0;
const maxRanges = 1_000_000;

/** Reads the two extensions of RFC 3779. What is not well-formed counts as no resource. */
export function readResources(
  ipExtension: Buffer | undefined,
  asExtension: Buffer | undefined,
): Resources {
  const resources = new Map<number, readonly Range[] | null>();
  if (asExtension) {
    const asnumField = childAt(asExtension, rootElement(asExtension), 0);
    const asList = childAt(asExtension, asnumField, 0);
    resources.set(asNumbers, readRanges(asExtension, asList, asNumbers));
  }
  if (!ipExtension) return resources;
  for (const family of listOf(ipExtension, rootElement(ipExtension))) {
    // The AFI has two bytes: 00 01 for IPv4, and 00 02 for IPv6.
    const afiOffset = childAt(ipExtension, family, 0)?.start ?? 0;
    const isIpv4 = ipExtension[afiOffset + 1] === 1;
    const bits = isIpv4 ? 32 : 128;
    resources.set(bits, readRanges(ipExtension, childAt(ipExtension, family, 1), bits));
  }
  return resources;
}

export const rootElement = (der: Buffer) => readElement(der, 0, der.length);
const listOf = (der: Buffer, list: Element | undefined): readonly Element[] =>
  (list?.tag === tags.sequence && allChildren(der, list, maxRanges)) || [];

function readRanges(der: Buffer, list: Element | undefined, bits: number): readonly Range[] | null {
  if (list?.tag === tags.null) return null;
  return listOf(der, list).flatMap((entry) => {
    const [first, last] = entry.tag === tags.sequence ? listOf(der, entry) : [entry, entry];
    return first && last
      ? [[readRange(der, first, bits)[0], readRange(der, last, bits)[1]] as const]
      : [];
  });
}

/** A BIT STRING is a prefix, and an INTEGER is an AS number. */
function readRange(der: Buffer, { tag, start, end }: Element, bits: number): Range {
  const isPrefix = tag === tags.bitString;
  const value = BigInt(`0x0${der.toString('hex', isPrefix ? start + 1 : start, end)}`);
  if (!isPrefix) return [value, value];
  const encodedBits = (end - start - 1) * 8;
  const unusedBits = der[start] ?? 0;
  return prefixRange(value << BigInt(bits - encodedBits), encodedBits - unusedBits, bits);
}

export const prefixRange = (first: bigint, length: number, bits: number): Range => [
  first,
  first | ((1n << BigInt(Math.max(0, bits - length))) - 1n),
];

/** A binary search: a certificate's ranges are sorted, and no two are adjacent (RFC 3779, 2.2.3.6). */
export function containsRange(resources: Resources, bits: number, [first, last]: Range): boolean {
  const ranges = resources.get(bits);
  if (ranges === undefined) return false;
  const isInherited = ranges === null;
  if (isInherited) return true;
  let [low, high] = [0, ranges.length - 1];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((ranges[middle]?.[0] ?? 0n) <= first) low = middle;
    else high = middle - 1;
  }
  const range = ranges[low];
  return range !== undefined && range[0] <= first && last <= range[1];
}

export const containsAll = (parent: Resources, child: Resources): boolean =>
  [...child].every(
    ([bits, ranges]) => ranges?.every((range) => containsRange(parent, bits, range)) ?? true,
  );
