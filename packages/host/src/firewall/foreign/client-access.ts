import { familyOf, type Ip, type IpFamily } from '@krillmanager/core';
import { admittedShare } from './admitted-share.ts';
import { least } from './match-packet.ts';
import type { ForeignFirewalls } from './read-firewalls.ts';

export interface ClientAccess {
  /** `open` includes an allow-list that has more than the nodes. */
  readonly state: 'open' | 'unclear' | 'closed-for-ipv4' | 'closed';
  /** The chains that cause it. */
  readonly chains: readonly string[];
}

const open: ClientAccess = { state: 'open', chains: [] };

/** Whether anybody but the nodes gets through to a TCP port of this server. */
export function clientAccess(
  { chains, server }: ForeignFirewalls,
  port: number,
  nodes: readonly Ip[],
): ClientAccess {
  const admissionFor = (family: IpFamily) => {
    const packet = { family, protocol: 'tcp', port, from: { allBut: nodes }, to: server } as const;
    const shares = chains.map((chain) => admittedShare(chain, packet));
    const share = least(...shares);
    return {
      share,
      chains: chains.filter((_, at) => shares[at] === share).map(({ title }) => title),
    };
  };
  const families = new Set(server.addresses.map(familyOf));
  // Many servers have IPv6 without a name for it, so a firewall may close that on purpose.
  const main = admissionFor(families.has('ipv4') ? 'ipv4' : 'ipv6');
  // A share is the part of all clients that the chains admit: `none`, `unclear`, `some` or `all`.
  if (main.share === 'all' || main.share === 'some') return open;
  const ipv6 = families.size === 2 ? admissionFor('ipv6').share : 'none';
  if (ipv6 === 'some') return open;
  // A unique local address (fc00::/7) counts only if it is a node's cluster address: clients cannot reach others.
  const usesIpv6 = server.addresses.some(
    (ip) => familyOf(ip) === 'ipv6' && (!/^f[cd]/.test(ip) || nodes.includes(ip)),
  );
  if (main.share === 'unclear') return { state: 'unclear', chains: main.chains };
  return { state: usesIpv6 && ipv6 !== 'none' ? 'closed-for-ipv4' : 'closed', chains: main.chains };
}
