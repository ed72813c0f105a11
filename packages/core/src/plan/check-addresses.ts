import type { Desired, Observed } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import type { NodeFacts } from '../model/node-facts.ts';
import { finding, UserError } from '../model/user-error.ts';
import { isPeer } from '../ports/storage-pool.ts';
import { leavingNodes } from './plan-members.ts';

/**
 * If a member is listed by another of its addresses, it looks like a new server, and its old
 * address like a leaving node. The member would be evicted, and its copy of the volume would be in
 * the way. This error is therefore reported alone.
 */
export function checkMemberAliases(observed: Observed, desired: Desired): readonly UserError[] {
  const members = leavingNodes(observed, desired);
  // A member may also have the address of a dead node, so that clients of that address still reach
  // a server. So may a replacement server, which is in no cluster yet.
  const isNew = (ip: Ip): boolean => observed.facts.get(ip)?.cluster === null;
  const strangers = desired.nodes.filter((ip) => !isMemberBy(observed, ip) && !isNew(ip));
  return strangers.flatMap((ip) => {
    const member = members.find((other) => isSameServer(observed, ip, other));
    if (member === undefined) return [];
    return finding(`${ip} is another address of the member ${member}`, {
      hint: `list it as ${member}: a node keeps the address with which it joined`,
    });
  });
}

const isMemberBy = ({ self, contents, peers }: Observed, ip: Ip): boolean =>
  (contents?.settings?.nodes ?? [self]).includes(ip) || peers.some((peer) => isPeer(peer, ip));

/** A server with two addresses, a public and a private one, is still one server. */
export function checkDuplicateServers(observed: Observed, { nodes }: Desired): UserError[] {
  const pairs = nodes.flatMap((ip, at) => nodes.slice(at + 1).map((other) => [ip, other] as const));
  return pairs
    .filter(([ip, other]) => isSameServer(observed, ip, other))
    .map(
      ([ip, other]) =>
        new UserError(`${ip} and ${other} are addresses of the same server`, {
          hint: 'list each server once, by the address at which the others reach it',
        }),
    );
}

/**
 * A server behind address translation does not have the address that the others call. Neither its
 * agent nor GlusterFS would find it in the list of nodes.
 */
export function checkNat(observed: Observed, { nodes }: Desired): readonly UserError[] {
  const isTwice = (ip: Ip): boolean => nodes.some((o) => o !== ip && isSameServer(observed, ip, o));
  const translated = nodes.filter((ip) => !isAddressOf(observed, ip) && !isTwice(ip));
  return translated.map((ip) => {
    const has = usableAddresses(ip, observed);
    return new UserError(`the server that answers at ${ip} does not have this address`, {
      hint: `list it by an address that it has and that the other nodes reach: ${has.join(', ')}`,
    });
  });
}

/** True also if the server did not answer. */
const isAddressOf = ({ facts }: Observed, ip: Ip): boolean =>
  facts.get(ip)?.addresses.includes(ip) ?? true;

/** Without addresses that several servers have, such as those of Docker's bridges. */
function usableAddresses(ip: Ip, { facts }: Observed): readonly Ip[] {
  const others = [...facts].filter(([other]) => other !== ip).map(([, found]) => found.addresses);
  const all = facts.get(ip)?.addresses ?? [];
  const own = all.filter((address) => !others.some((addresses) => addresses.includes(address)));
  return own.length > 0 ? own : all;
}

/** If an address is translated, only one of the two servers reports the other address. */
const isSameServer = ({ facts }: Observed, ip: Ip, other: Ip): boolean =>
  (facts.get(ip)?.addresses.includes(other) || facts.get(other)?.addresses.includes(ip)) ?? false;

interface Identity {
  readonly name: string;
  readonly of: (facts: NodeFacts | undefined) => string | undefined;
  /** Commands that give a server a new identity. */
  readonly renew: string;
}

/** With equal identities, GlusterFS refuses the second server, or the volume does not start. */
const glusterIdentity: Identity = {
  name: 'identity in GlusterFS',
  of: (facts) => facts?.gluster?.uuid,
  renew:
    'systemctl stop glusterd && rm /var/lib/glusterd/glusterd.info && systemctl start glusterd',
};

/** With equal IDs, DHCP may give both one address. The D-Bus file would restore the old ID. */
const machineIdentity: Identity = {
  name: 'machine ID',
  of: (facts) => facts?.machineId,
  renew:
    'rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup && systemctl reboot',
};

/** Servers whose disks were copied. Members keep their identity; a new server gets another. */
export const checkClones = (observed: Observed, { nodes }: Desired): readonly UserError[] =>
  [glusterIdentity, machineIdentity].flatMap((identity) => copiesBy(identity, observed, nodes));

function copiesBy({ name, of, renew }: Identity, observed: Observed, nodes: readonly Ip[]) {
  const { facts } = observed;
  const isMember = (ip: Ip): boolean => facts.get(ip)?.cluster != null;
  const ordered = nodes.toSorted((a, b) => Number(isMember(b)) - Number(isMember(a)));
  return ordered.flatMap((ip, at) => {
    const own = of(facts.get(ip));
    if (own === undefined || isMember(ip) || !isAddressOf(observed, ip)) return [];
    const original = ordered
      .slice(0, at)
      .find((other) => of(facts.get(other)) === own && !isSameServer(observed, ip, other));
    if (original === undefined) return [];
    return finding(`${ip} and ${original} have the same ${name}, as copied servers do`, {
      hint: `give ${ip} a new one; run there: ${renew}`,
    });
  });
}
