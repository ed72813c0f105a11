/*
 * Evaluates the conditions of an nftables rule (in nft's JSON) for the first packet of a connection. Unless the packet
 * names its sender, it stands for all clients at once: every address but those of the nodes and of this server.
 */
import { type Ip, type IpFamily, isIp, isNodeAddress, resourceRange } from '@krillmanager/core';
import { fieldOf, type InputChain, type Json, type JsonObject, listOf, objectOf } from './rules.ts';

export interface Packet {
  readonly family: IpFamily;
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
  /** A `notrack` has kept it out of connection tracking. */
  readonly isUntracked?: boolean;
  readonly from: Ip | { readonly allBut: readonly Ip[] };
  /** This server's addresses, and the interfaces on which a packet from outside may come. */
  readonly to: { readonly addresses: readonly Ip[]; readonly interfaces: readonly string[] };
}

/**
 * A share says for which clients a condition holds, in rising order. `unclear`: the condition is not understood.
 * `somewhere`: for some interfaces or destinations, or for an ipset, which may or may not include clients. `least`
 * combines shares as AND, and `most` as OR.
 */
const shares = ['none', 'unclear', 'somewhere', 'some', 'all'] as const;
export type Share = (typeof shares)[number];

export const least = (...all: readonly Share[]): Share =>
  shares.find((share) => all.includes(share)) ?? 'all';
export const most = (all: readonly Share[]): Share =>
  shares.findLast((share) => all.includes(share)) ?? 'none';

const allIf = (holds: boolean): Share => (holds ? 'all' : 'none');
const opposite = (share: Share): Share =>
  share === 'all' || share === 'none' ? allIf(share === 'none') : share;

type Table = Pick<InputChain, 'sets' | 'hasDnat'>;

const idleStatements = ['counter', 'log', 'mangle', 'notrack', 'ct helper'];
const rateLimits = ['limit', 'meter', 'set', 'ct count', 'quota'];

/** Whether it is certain that a statement gives no verdict. */
export const isCondition = (statement: JsonObject): boolean =>
  ['match', 'ipset', 'xt', 'unclear', ...rateLimits, ...idleStatements].some(
    (kind) => kind in statement,
  );

export function matchStatement(statement: JsonObject, packet: Packet, table: Table): Share {
  const [kind = ''] = Object.keys(statement);
  if (kind === 'match') return matchCondition(objectOf(statement[kind]), packet, table);
  if (kind === 'ipset') return 'somewhere';
  if (rateLimits.includes(kind)) return 'some';
  return idleStatements.includes(kind) ? 'all' : 'unclear';
}

function matchCondition({ op, left, right }: JsonObject, packet: Packet, table: Table): Share {
  const fields = listOf(objectOf(left)['concat'] ?? left).map(fieldOf);
  if (fields.some((field) => lacksHeader(packet, field))) return 'none';
  const [masked = left, mask] = listOf(objectOf(left)['&']);
  if (fieldOf(masked) === 'tcp flags')
    return packet.protocol === 'tcp' ? matchSyn(String(op), mask, right) : 'none';
  const elements = elementsOf(right, table);
  const comparison = comparisons[String(op)];
  if (elements === undefined || (comparison && typeof right !== 'number')) return 'unclear';
  const matchElement = (element: Json): Share => {
    const value = objectOf(objectOf(element)['elem'])['val'] ?? element;
    const values = listOf(objectOf(value)['concat'] ?? value);
    return least(...fields.map((field, at) => matchValue(field, values[at], packet, table)));
  };
  if (comparison) return matchElement({ range: comparison(Number(right)) });
  const share = matchInterfaces(fields, elements, packet) ?? matchList(elements, matchElement);
  if (op === '==' || op === 'in') return share;
  return op === '!=' || op === '!' ? opposite(share) : 'unclear';
}

/** Stops at the first element that matches a client, because a set may list all networks of a country. */
function matchList(elements: readonly Json[], matchElement: (element: Json) => Share): Share {
  let share: Share = 'none';
  for (const element of elements) {
    share = most([share, matchElement(element)]);
    if (share === 'some' || share === 'all') break;
  }
  return share;
}

const comparisons: Readonly<Record<string, (bound: number) => readonly number[]>> = {
  '<': (bound) => [0, bound - 1],
  '<=': (bound) => [0, bound],
  '>': (bound) => [bound + 1, Infinity],
  '>=': (bound) => [bound, Infinity],
};

/** Undefined for a named set that was not read. */
export const elementsOf = (value: Json | undefined, { sets }: Table) =>
  typeof value === 'string' && value.startsWith('@')
    ? sets.get(value)
    : listOf(objectOf(value)['set'] ?? value);

const otherHeaders = /^(icmp|icmpv6|igmp|esp|ah|comp|sctp|dccp|udplite|gre|frag|rt|hbh|mh) /;

/** nft adds a test for the header to each match, also to a negated one. */
const lacksHeader = ({ family, protocol }: Packet, field: string): boolean =>
  otherHeaders.test(field) ||
  field.startsWith(family === 'ipv4' ? 'ip6 ' : 'ip ') ||
  field.startsWith(protocol === 'tcp' ? 'udp ' : 'tcp ');

const flagBits: Readonly<Record<string, number>> = {
  ...{ fin: 1, syn: 2, rst: 4, psh: 8, ack: 16, urg: 32, ecn: 64, cwr: 128 },
  // Only iptables has these.
  ...{ none: 0, all: 63 },
};

/** NaN for anything but flags and their unions. */
function bitsOf(value: Json | undefined): number {
  if (typeof value === 'number') return value;
  if (typeof value === 'string') return flagBits[value] ?? Number.NaN;
  const parts = listOf(Array.isArray(value) ? value : objectOf(value)['|']).map(bitsOf);
  return parts.length === 0 || parts.some(Number.isNaN)
    ? Number.NaN
    : parts.reduce((a, b) => a | b);
}

/** Evaluates "tcp flags & mask OP right" for a packet that has only SYN set. */
function matchSyn(op: string, mask: Json | undefined, right: Json | undefined): Share {
  const [maskBits, ruleBits] = [mask === undefined ? 255 : bitsOf(mask), bitsOf(right)];
  if (Number.isNaN(maskBits + ruleBits)) return 'unclear';
  const packetBits = bitsOf('syn') & maskBits;
  const hasAnyFlag = (packetBits & ruleBits) !== 0;
  const results: Readonly<Record<string, boolean>> = {
    '==': packetBits === ruleBits,
    '!=': packetBits !== ruleBits,
    '<': packetBits < ruleBits,
    '<=': packetBits <= ruleBits,
    '>': packetBits > ruleBits,
    '>=': packetBits >= ruleBits,
    ...(mask === undefined && { in: hasAnyFlag, '!': !hasAnyFlag }),
  };
  const holds = results[op];
  return holds === undefined ? 'unclear' : allIf(holds);
}

/** Loopback and Docker's. Nothing from outside comes in on these, but it may on "br-ex" or "veth0". */
export const innerInterface = /^(lo|docker(\d+|_gwbridge|\*)|br-[0-9a-f]{12}|veth[0-9a-f]{7})$/;

/** The elements may only together cover all interfaces. Null for a condition on something else. */
function matchInterfaces(fields: readonly string[], elements: readonly Json[], packet: Packet) {
  if (!/^meta iif(name)?$/.test(fields.join())) return null;
  const names = elements.map(String);
  const isNamed = (name: string): boolean =>
    names.some((each) => (each.endsWith('*') ? name.startsWith(each.slice(0, -1)) : name === each));
  const { interfaces } = packet.to;
  if (interfaces.some(isNamed)) return interfaces.every(isNamed) ? 'all' : 'somewhere';
  // An interface without an address may be a VRF.
  return names.every((name) => innerInterface.test(name)) ? 'none' : 'unclear';
}

/** Clients choose their port, and a NAT may choose any that is not privileged. */
function matchSourcePort(first: number, last: number): Share {
  if (first <= 1024 && last >= 65_535) return 'all';
  return last < 1024 || first === last ? 'none' : 'unclear';
}

function matchValue(field: string, value: Json | undefined, packet: Packet, table: Table): Share {
  if (/^ip6? saddr$/.test(field)) return matchSource(blockOf(value), packet);
  if (/^ip6? daddr$/.test(field)) return matchDestination(blockOf(value), packet);
  if (/^(tcp|udp|th) [sd]port$/.test(field)) {
    const [first, last = first] = listOf(objectOf(value)['range'] ?? value);
    if (typeof first !== 'number' || typeof last !== 'number') return 'unclear';
    if (field.endsWith('sport')) return matchSourcePort(first, last);
    return allIf(first <= packet.port && packet.port <= last);
  }
  if (field === 'ct status' && value === 'dnat' && !table.hasDnat) return 'none';
  if (field === 'meta iiftype' && value === 'loopback') return 'none';
  const packetValues: Readonly<Record<string, string>> = {
    'meta l4proto': packet.protocol,
    'ip protocol': packet.protocol,
    'ip6 nexthdr': packet.protocol,
    'meta nfproto': packet.family,
    'meta protocol': packet.family === 'ipv4' ? 'ip' : 'ip6',
    'meta pkttype': 'host',
    'ct state': packet.isUntracked ? 'untracked' : 'new',
    'fib daddr type': 'local',
  };
  // Without /etc/protocols, nft prints numbers.
  const name = { 6: 'tcp', 17: 'udp' }[String(value)] ?? value;
  if (field in packetValues && typeof value !== 'object')
    return allIf(packetValues[field] === name);
  return matchInterfaces([field], listOf(value), packet) ?? 'unclear';
}

/** An address, a prefix or a range; null if it is none of these. */
function blockOf(value: Json | undefined) {
  const { prefix, range } = objectOf(value);
  const { addr, len } = objectOf(prefix);
  const text = prefix ? `${addr}/${len}` : listOf(range ?? value).join('-');
  const [, start = '', end = start] = /^([^/-]+)(?:\/\d+|-(.+))?$/.exec(text) ?? [];
  if (!isIp(start) || !isIp(end)) return null;
  const { bits, first, last } = resourceRange(text);
  const has = (ip: Ip): boolean => {
    const address = resourceRange(ip);
    return address.bits === bits && first <= address.first && address.first <= last;
  };
  const size = last - first + 1n;
  return {
    has,
    size,
    isEverything: size === 2n ** BigInt(bits),
    /** Loopback, link-local or multicast. A block that begins at zero may reach beyond these. */
    isSpecial: !isNodeAddress(start) && (first > 0n || size === 1n),
  };
}

type Block = ReturnType<typeof blockOf>;

function matchSource(block: Block, { from, to }: Packet): Share {
  if (block === null) return 'unclear';
  if (typeof from === 'string') return allIf(block.has(from));
  if (block.isEverything) return 'all';
  const nodes = new Set([...from.allBut, ...to.addresses].filter(block.has));
  // A block that holds only addresses of the nodes and of this server matches no client.
  return block.isSpecial || block.size === BigInt(nodes.size) ? 'none' : 'some';
}

function matchDestination(block: Block, { family, to }: Packet): Share {
  if (block === null) return 'unclear';
  if (block.isSpecial) return 'none';
  const addresses = to.addresses.filter((ip) => ip.includes(':') === (family === 'ipv6'));
  // A floating address may be on another node just now.
  return addresses.every(block.has) ? 'all' : 'somewhere';
}
