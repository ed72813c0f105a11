import { z } from 'zod';
import { canonicalAddress } from './prefixes.ts';

/** An IPv4 or IPv6 address in its canonical text form, without a prefix length or a zone. */
export type Ip = string & z.$brand<'Ip'>;

const unbracketed = (text: string): string => text.replace(/^\[(.*:.*)\]$/, '$1');

const plain = z.union([z.ipv4(), z.ipv6()]);
const address = z.string().transform(unbracketed).pipe(plain);

/** True for any spelling, including that of a URI; {@link parseIp} gives the canonical one. */
export const isIp = (text: string): boolean => address.safeParse(text).success;

const network = z.union([plain, z.cidrv4(), z.cidrv6()]);

/** An address, or a network such as 192.0.2.0/24, as NGINX reads it. */
export const isNetwork = (text: string): boolean => network.safeParse(text).success;

/** @throws Error if the text is not an address. */
export function parseIp(text: string): Ip {
  if (!isIp(text)) throw new Error(`"${text}" is not an IP address`);
  return canonicalAddress(unbracketed(text)) as Ip;
}

/**
 * Addresses by which no other machine can reach a server: this host and loopback, link-local,
 * multicast, reserved and broadcast (RFC 6890). IPv4 spelled as IPv6 (RFC 4291, 2.5.5) is excluded,
 * because it would be a second name of the same server.
 */
const nonNodePatterns = [
  /^(0|127|22[4-9]|23\d|24\d|25[0-5])\./,
  /^169\.254\./,
  /^::1?$/,
  /^::ffff:/,
  /^::[\da-f]+:[\da-f]+$/,
  /^fe[89ab][\da-f]:/,
  /^ff[\da-f]{2}:/,
];

export const isNodeAddress = (text: string): boolean =>
  isIp(text) && !nonNodePatterns.some((kind) => kind.test(parseIp(text)));

const prefix = 'km-';

/**
 * The name of a node in GlusterFS. It encodes the address. So a node can write the /etc/hosts entry
 * of a peer that it knows only by name.
 */
export const hostName = (ip: Ip): string => prefix + ip.replaceAll(/[.:]/g, '-');

/** The inverse of {@link hostName}; null if the name has another form. */
export function ipOfHost(name: string): Ip | null {
  const encoded = name.startsWith(prefix) ? name.slice(prefix.length) : null;
  const spellings =
    encoded === null ? [name] : ['.', ':'].map((separator) => encoded.replaceAll('-', separator));
  const found = spellings.find(isIp);
  return found === undefined ? null : parseIp(found);
}

export const isLoopback = (ip: Ip): boolean => ip === '::1' || ip.startsWith('127.');

export type IpFamily = 'ipv4' | 'ipv6';

export const familyOf = (ip: Ip): IpFamily => (ip.includes(':') ? 'ipv6' : 'ipv4');

/** Converts IPv4 spelled as IPv6 (RFC 4291, 2.5.5). Sockets for both families report it so. */
export function unmapped(ip: Ip): Ip {
  const [, high, low] = /^::ffff:([\da-f]+):([\da-f]+)$/.exec(ip) ?? [];
  if (high === undefined || low === undefined) return ip;
  const bytes = [high, low].flatMap((group) => {
    const value = Number.parseInt(group, 16);
    return [value >> 8, value & 0xff];
  });
  return bytes.join('.') as Ip;
}

/** Like `unmapped`, also for a network: "::ffff:10.0.0.0/120" becomes "10.0.0.0/24". */
export function unmappedNetwork(network: string): string {
  const [address = '', length] = network.split('/');
  const [given, plain] = [parseIp(address), unmapped(parseIp(address))];
  if (length === undefined) return plain;
  // The mapped range is a /96. A network with a shorter prefix also contains other addresses, and stays IPv6.
  return given === plain || Number(length) < 96 ? network : `${plain}/${Number(length) - 96}`;
}

/** The address as written in a URI or in host:port. */
export const bracketed = (ip: Ip): string => (ip.includes(':') ? `[${ip}]` : ip);

/** An IPv4 network such as "10.0.0.0/24", or one address. */
export type Ipv4Network = string;

/** The address of this node in the cluster's list; null if none is listed. */
export const ownAddress = (nodes: readonly Ip[], addresses: readonly Ip[]): Ip | null =>
  nodes.find((ip) => addresses.includes(ip)) ?? null;
