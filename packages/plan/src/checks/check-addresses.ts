/**
 * Preflight checks that each configured address stands for one distinct server. They compare the
 * `facts` that the agent at each address reports. Each check returns its errors, or an empty list.
 */

import { finding, type Ip, isPeer, type NodeFacts, UserError } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { leavingNodes, type Observed } from '../state/observed.ts';

/**
 * Refuses a member that is configured by another address than the one with which it joined. The new
 * address would look like a new server, and the old one like a leaving node. So the plan would
 * evict the member, and then find its old brick in the way.
 */
export function checkMemberAliases(observed: Observed, desired: Desired): readonly UserError[] {
  const leavingMembers = leavingNodes(observed, desired);
  // An address is no alias if a member joined with it, or if its server belongs to no cluster. Such a
  // server may have taken over a dead node's address on purpose, so that clients still reach one.
  const isInNoCluster = (ip: Ip): boolean => observed.facts.get(ip)?.cluster === null;
  const possibleAliases = desired.nodes.filter(
    (ip) => !isMemberAddress(observed, ip) && !isInNoCluster(ip),
  );
  return possibleAliases.flatMap((ip) => {
    const member = leavingMembers.find((other) => isSameServer(observed, ip, other));
    if (member === undefined) return [];
    return finding(`${ip} is another address of the member ${member}`, {
      hint: `list it as ${member}: a node keeps the address with which it joined`,
    });
  });
}

const isMemberAddress = ({ self, contents, peers }: Observed, ip: Ip): boolean =>
  (contents?.settings?.nodes ?? [self]).includes(ip) || peers.some((peer) => isPeer(peer, ip));

/** Refuses a server that is listed twice, e.g. by its public and its private address. */
export function checkDuplicateServers(observed: Observed, { nodes }: Desired): UserError[] {
  const pairs = nodes.flatMap((ip, index) =>
    nodes.slice(index + 1).map((other) => [ip, other] as const),
  );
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
 * Refuses a server behind NAT. It does not have the configured address itself, so neither its agent
 * nor GlusterFS would find it in the list of nodes.
 */
export function checkNat(observed: Observed, { nodes }: Desired): readonly UserError[] {
  const isListedTwice = (ip: Ip): boolean =>
    nodes.some((other) => other !== ip && isSameServer(observed, ip, other));
  const nodesBehindNat = nodes.filter((ip) => !ownsAddress(observed, ip) && !isListedTwice(ip));
  return nodesBehindNat.map((ip) => {
    const addresses = usableAddresses(ip, observed);
    return new UserError(`the server that answers at ${ip} does not have this address`, {
      hint: `list it by an address that it has and that the other nodes reach: ${addresses.join(', ')}`,
    });
  });
}

/** Whether the server that answers at `ip` has that address. It is assumed if none answers. */
const ownsAddress = ({ facts }: Observed, ip: Ip): boolean =>
  facts.get(ip)?.addresses.includes(ip) ?? true;

/** The addresses to suggest. Those that other servers also have, e.g. Docker's, are left out. */
function usableAddresses(ip: Ip, { facts }: Observed): readonly Ip[] {
  const foreignAddresses = [...facts]
    .filter(([other]) => other !== ip)
    .map(([, otherFacts]) => otherFacts.addresses);
  const allAddresses = facts.get(ip)?.addresses ?? [];
  const uniqueAddresses = allAddresses.filter(
    (address) => !foreignAddresses.some((addresses) => addresses.includes(address)),
  );
  return uniqueAddresses.length > 0 ? uniqueAddresses : allAddresses;
}

/** Compares in both directions, because a server behind NAT does not report its public address. */
const isSameServer = ({ facts }: Observed, ip: Ip, other: Ip): boolean =>
  (facts.get(ip)?.addresses.includes(other) || facts.get(other)?.addresses.includes(ip)) ?? false;

interface Identity {
  readonly name: string;
  readonly read: (facts: NodeFacts | undefined) => string | undefined;
  /** Commands that give a server a new identity. */
  readonly resetCommand: string;
}

/** With equal identities, GlusterFS refuses the second server, or the volume does not start. */
const glusterIdentity: Identity = {
  name: 'identity in GlusterFS',
  read: (facts) => facts?.gluster?.uuid,
  resetCommand:
    'systemctl stop glusterd && rm /var/lib/glusterd/glusterd.info && systemctl start glusterd',
};

/** With equal IDs, DHCP may give both one address. The D-Bus file would restore the old ID. */
const machineIdentity: Identity = {
  name: 'machine ID',
  read: (facts) => facts?.machineId,
  resetCommand:
    'rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup && systemctl reboot',
};

/** Refuses a new server that was cloned from another one, and still has its identity. */
export const checkClones = (observed: Observed, { nodes }: Desired): readonly UserError[] =>
  [glusterIdentity, machineIdentity].flatMap((identity) => findClones(identity, observed, nodes));

/** Of two servers with the same identity, a member or else the first one counts as the original. */
function findClones(
  { name, read, resetCommand }: Identity,
  observed: Observed,
  nodes: readonly Ip[],
) {
  const { facts } = observed;
  const isMember = (ip: Ip): boolean => facts.get(ip)?.cluster != null;
  const membersFirst = nodes.toSorted((a, b) => Number(isMember(b)) - Number(isMember(a)));
  return membersFirst.flatMap((ip, index) => {
    const identity = read(facts.get(ip));
    if (identity === undefined || isMember(ip) || !ownsAddress(observed, ip)) return [];
    const original = membersFirst
      .slice(0, index)
      .find((other) => read(facts.get(other)) === identity && !isSameServer(observed, ip, other));
    if (original === undefined) return [];
    return finding(`${ip} and ${original} have the same ${name}, as copied servers do`, {
      hint: `give ${ip} a new one; run there: ${resetCommand}`,
    });
  });
}
