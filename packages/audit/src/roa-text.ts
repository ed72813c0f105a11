import { holds, prefixRange, type Resources } from './resources.ts';

/**
 * A ROA is a text here, as krillc takes it: "192.0.2.0/24 => 64496", or "2001:db8::/32-48 => 64496".
 * Equal ROAs have equal texts.
 */

/** @param stored as Krill stores it */
export function configuredRoa(stored: string): string {
  const [address = '', length, longest = length, as] = stored.split(/\/|-| => /);
  // Krill before 0.9 stored no maximum length if it was the prefix's own.
  return as === undefined
    ? textOf(address, length, length, longest)
    : textOf(address, length, longest, as);
}

/** @param key as `readPayloads` gives it */
export function publishedRoa(key: string): string {
  const [as, bits, hex = '', length, longest] = key.split(/[ /-]/);
  const digits = hex.padEnd(Number(bits) / 4, '0');
  const address =
    bits === '32' ? Buffer.from(digits, 'hex').join('.') : digits.replaceAll(/(.{4})(?!$)/g, '$1:');
  return textOf(address, length, longest, as);
}

/** Tells whether one of these ROAs has another one's prefix, or a shorter one that contains it. */
export function prefixCover(keys: ReadonlySet<string>): (key: string) => boolean {
  const prefixes = new Set([...keys].map(bitsOf));
  const lengths = [...new Set([...prefixes].map(({ length }) => length))];
  return (key) => {
    const bits = bitsOf(key);
    return lengths.some((length) => prefixes.has(bits.slice(0, length)));
  };
}

/** "32 00001010" for a ROA of 10.0.0.0/8. @param key as `readPayloads` gives it */
function bitsOf(key: string): string {
  const [, family, hex, length] = key.split(/[ /-]/);
  return `${family} ${BigInt(`0x1${hex}`)
    .toString(2)
    .slice(1, 1 + Number(length))}`;
}

function textOf(
  address: string,
  ...[length, longest, as]: readonly (string | undefined)[]
): string {
  const short = address.includes(':')
    ? new URL(`http://[${address}]`).hostname.slice(1, -1)
    : address;
  return `${short}/${length}${longest === length ? '' : `-${longest}`} => ${as}`;
}

export function isHeld(roa: string, resources: Resources): boolean {
  const [address = '', length] = roa.split(/[/ -]/);
  const bits = address.includes(':') ? 128 : 32;
  return holds(resources, bits, prefixRange(BigInt(`0x${hexOf(address)}`), Number(length), bits));
}

function hexOf(address: string): string {
  if (!address.includes(':')) return Buffer.from(address.split('.').map(Number)).toString('hex');
  const [head = '', tail = ''] = address
    .split('::')
    .map((half) => half.replaceAll(/([\da-f]+):?/g, (_, group: string) => group.padStart(4, '0')));
  return head.padEnd(32 - tail.length, '0') + tail;
}
