/**
 * Every platform has this global, but core does not import any platform's types. Its host names have
 * the form of RFC 5952, section 4, without the mixed notation of section 5.
 */
declare const URL: new (url: string) => { readonly hostname: string };

/** IPv6 as in RFC 5952. */
export const canonicalAddress = (address: string): string =>
  address.includes(':') ? new URL(`http://[${address}]`).hostname.slice(1, -1) : address;

/**
 * The family digit and the network bits of a prefix or an address: "4" + "00001010" for 10.0.0.0/8. The result sorts as
 * prefixes do, and begins with the result for every covering prefix.
 */
export function prefixBits(prefix: string): string {
  const [address = '', length = 128] = prefix.split('/');
  return addressBits(address).slice(0, 1 + Number(length));
}

function addressBits(address: string): string {
  const bits = (groups: readonly string[], radix: number, width: number): string =>
    groups.map((group) => Number.parseInt(group, radix).toString(2).padStart(width, '0')).join('');
  if (!address.includes(':')) return `4${bits(address.split('.'), 10, 8)}`;
  const [head = '', tail = ''] = canonicalAddress(address)
    .split('::')
    .map((half) => bits(half.split(':').filter(Boolean), 16, 16));
  return `6${head.padEnd(128 - tail.length, '0')}${tail}`;
}

/** @returns a lookup that gives, for any prefix, the entries whose prefix equals or contains it */
export function coveringPrefixes<T extends { readonly prefix: string }>(entries: readonly T[]) {
  const byBits = Map.groupBy(entries, ({ prefix }) => prefixBits(prefix));
  const lengths = [...new Set([...byBits.keys()].map(({ length }) => length))];
  return (prefix: string): readonly T[] => {
    const bits = prefixBits(prefix);
    return lengths
      .filter((length) => length <= bits.length)
      .flatMap((length) => byBits.get(bits.slice(0, length)) ?? []);
  };
}

const blocksOf = (resources: string): readonly string[] =>
  resources.split(/[\s,]+/).filter(Boolean);

/** @param resources as Krill lists them: "192.0.2.0/24, 10.0.0.0-10.0.2.255, AS1-AS9" */
export function withinResources(resources: string): (block: string) => boolean {
  const ranges = blocksOf(resources).map(resourceRange);
  return (block) => {
    const { bits, first, last } = resourceRange(block);
    return ranges.some((each) => each.bits === bits && each.first <= first && last <= each.last);
  };
}

/** The AS numbers and addresses of a certificate, each as a list in Krill's notation. */
export type ResourceSet = Readonly<Record<'asn' | 'ipv4' | 'ipv6', string>>;

export const resourcesText = ({ asn, ipv4, ipv6 }: ResourceSet): string =>
  [asn, ipv4, ipv6].filter(Boolean).join(', ');

export const containsResources = (outer: ResourceSet, inner: ResourceSet): boolean =>
  blocksOf(resourcesText(inner)).every(withinResources(resourcesText(outer)));

/** The first and last number of a prefix or a range. `bits` is the address width: 32, 128, or 0 for AS numbers. */
export function resourceRange(block: string) {
  const [from = '', to = from] = block.split('-');
  if (from.startsWith('AS'))
    return { bits: 0, first: BigInt(from.slice(2)), last: BigInt(to.slice(2)) };
  const bits = from.includes(':') ? 128 : 32;
  const filled = (end: string, bit: string) =>
    BigInt(`0b${prefixBits(end).slice(1).padEnd(bits, bit)}`);
  return { bits, first: filled(from, '0'), last: filled(to, '1') };
}

/** Whether one prefix or address contains the other. */
export function overlaps(one: string, other: string): boolean {
  const [a, b] = [prefixBits(one), prefixBits(other)];
  return a.startsWith(b) || b.startsWith(a);
}

/** The smallest network that contains the address. The kernel routes by it. */
export const smallestWith = <T extends { readonly network: string }>(
  routes: readonly T[],
  address: string,
): T | undefined =>
  routes
    .filter(({ network }) => overlaps(network, address))
    .toSorted((a, b) => prefixBits(b.network).length - prefixBits(a.network).length)[0];
