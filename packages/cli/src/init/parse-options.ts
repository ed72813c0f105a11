import {
  familyOf,
  type Ip,
  isIp,
  isNodeAddress,
  parseIp,
  type StorageSettings,
  UserError,
  usageError,
  wordsOfList,
} from '@krillmanager/core';
import type { CommandMachine } from '../run/machine.ts';

/** @throws UserError (usage) with every problem of the list. */
export function parseSlaveIps(text: string, own: readonly Ip[]): readonly Ip[] {
  // An empty text is refused: it may come from a variable that a script forgot to set.
  if (text === 'none') return [];
  const words = wordsOfList(text);
  // Parsed before they are compared, because an address can be written in several ways.
  const ips = words.filter(isIp).map(parseIp);
  const duplicates = ips.filter((ip, at) => ips.indexOf(ip) !== at);
  const problems = [
    ...new Set(words.flatMap(addressProblems)),
    ...new Set(duplicates.map((ip) => `"${ip}" appears twice`)),
    ...new Set(ips.filter((ip) => own.includes(ip)).map((ip) => `${ip} is this server itself`)),
  ];
  if (problems.length > 0) {
    throw usageError(
      `--slave-ips: ${problems.join('; ')}`,
      'list the other nodes only, by their addresses: --slave-ips=10.0.0.2,10.0.0.3; for one server, --slave-ips=none',
    );
  }
  return ips;
}

function addressProblems(word: string): readonly string[] {
  if (word === '') return ['an address is empty'];
  if (!isIp(word)) return [`"${word}" is not an address`];
  return isNodeAddress(word) ? [] : [`"${word}" is not the address of a server`];
}

/** The other nodes of the configuration. Its list contains this server too. */
export function otherNodes(
  listed: readonly Ip[] | null,
  addresses: readonly Ip[],
): readonly Ip[] | null {
  if (listed === null) return null;
  const own = listed.filter((ip) => addresses.includes(ip));
  if (own.length === 1) return listed.filter((ip) => !own.includes(ip));
  const what = own.length === 0 ? 'no address' : `${own.length} addresses`;
  throw usageError(
    `nodes: the list has ${what} of this server`,
    `list each node once, this server too; its addresses are ${addresses.join(', ')}`,
  );
}

/** The desired nodes. If they are the current ones, their order stays, so `init` on another manager changes nothing. */
export function clusterNodes(
  self: Ip,
  slaves: readonly Ip[] | null,
  current: readonly Ip[] | null,
): readonly Ip[] {
  if (slaves === null) return current ?? [self];
  const wanted = [self, ...slaves];
  const isUnchanged =
    current?.length === wanted.length && current.every((ip) => wanted.includes(ip));
  return isUnchanged ? current : wanted;
}

/** @throws UserError (usage) for two address families: GlusterFS reaches its peers over one. */
export function requireOneFamily(nodes: readonly Ip[]): void {
  if (new Set(nodes.map(familyOf)).size <= 1) return;
  const otherFamily = nodes.filter((ip) => familyOf(ip) !== familyOf(nodes[0] ?? ip));
  throw usageError(
    `some nodes have IPv4 addresses and some IPv6: ${nodes[0]} and ${otherFamily.join(', ')}`,
    'give all of them IPv4 addresses, or all of them IPv6 addresses; clients can use both in either case',
  );
}

/**
 * Two nodes have no quorum after the loss of one, so they are no better than one. `allowTwo`
 * permits them.
 * @throws UserError (usage) with the alternatives
 */
export function requireQuorum(
  nodes: readonly Ip[],
  { arbiter, allowTwo }: Partial<StorageSettings>,
): void {
  if (arbiter !== undefined && !nodes.includes(arbiter)) {
    throw usageError(
      `storage.arbiter: ${arbiter} is not one of the nodes`,
      `give its address with the others: --slave-ips=${[...nodes.slice(1), arbiter].join(',')}`,
    );
  }
  if (nodes.length !== 2 || allowTwo === true) return;
  throw usageError('a cluster needs one node, or at least three; 2 given', insteadOfTwo(nodes));
}

const insteadOfTwo = ([first, ...others]: readonly Ip[]): string =>
  [
    `with only two nodes, Krill stops and nothing new is published if ${first} is down`,
    `add a third server: --slave-ips=${[...others, 'ADDRESS'].join(',')}`,
    'a small server is enough with storage.arbiter: ADDRESS, because its brick has only names',
    'or allow two nodes with storage.allowTwo: true',
  ].join('\n  ');

/**
 * This server's address in the cluster. An option or a list of nodes can give it. Otherwise it is the address from
 * which the kernel reaches the first slave. To find it, a UDP socket is connected, but nothing is sent.
 */
export async function ownClusterAddress(
  advertised: string | undefined,
  slave: Ip | undefined,
  addresses: readonly Ip[],
  { addressTowards }: Pick<CommandMachine['network'], 'addressTowards'>,
): Promise<Ip> {
  if (advertised !== undefined) {
    if (isIp(advertised) && addresses.includes(parseIp(advertised))) return parseIp(advertised);
    throw noAddress(`--advertise=${advertised} is not an address of this server`, addresses);
  }
  const [first] = addresses;
  const ip = slave === undefined ? first : await addressTowards(slave);
  if (ip !== undefined && addresses.includes(ip)) return ip;
  throw noAddress(`this server has no route to ${slave ?? 'any other'}`, addresses);
}

/** @throws UserError (usage) if a node is named by an anycast or floating address */
export function refuseServiceAddress(nodes: readonly string[], serviceAddresses: readonly Ip[]) {
  const node = nodes.find((text) => isIp(text) && serviceAddresses.includes(parseIp(text)));
  if (node === undefined) return;
  throw usageError(
    `${node} is a service address, which moves between servers`,
    'name each node by its own, fixed address',
  );
}

const noAddress = (message: string, addresses: readonly Ip[]): UserError =>
  usageError(
    message,
    addresses.length === 0
      ? 'it has no address but loopback: see "ip address"'
      : `give the address at which the other nodes reach it: --advertise=${addresses.join(' or ')}`,
  );

/** This server's address in the first list that contains one. */
export const ownListed = (
  lists: readonly (readonly Ip[])[],
  addresses: readonly Ip[],
): Ip | undefined => lists.flat().find((ip) => addresses.includes(ip));

/** This server's address among the nodes. @throws UserError if it is not among them. */
export function ownAddressIn(nodes: readonly Ip[], addresses: readonly Ip[]): Ip {
  const own = nodes.find((ip) => addresses.includes(ip));
  if (own !== undefined) return own;
  throw new UserError('this server is not a node of its cluster any more', {
    hint: 'run the command on one of its managers',
  });
}

/** @throws UserError (usage) unless the text is a whole number of seconds, at most one day. */
export function parseSeconds(option: string, text: string): number {
  const seconds = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN;
  if (seconds <= 86_400) return seconds;
  throw usageError(
    `${option}=${text} is not a number of seconds`,
    `write a whole number up to 86400: ${option}=600`,
  );
}
