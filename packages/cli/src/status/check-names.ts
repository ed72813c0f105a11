import {
  type Domains,
  familyOf,
  type Ip,
  isIp,
  isLoopback,
  parseIp,
  withinResources,
} from '@krillmanager/core';
import { resolveName } from '@krillmanager/host';
import type { Resolve } from '@krillmanager/roas/ports';

/**
 * Checks the names that clients use, as far as this server can. A name may lead to a load balancer,
 * a CDN or a translated address. So a foreign address is a problem only beside a node's address.
 */
export async function checkNames(
  domains: Domains,
  nodes: readonly Ip[],
  resolve: Resolve = resolveName,
): Promise<readonly string[]> {
  const names = [...new Set(Object.values(domains) as readonly string[])];
  const notes = names.map(async (name) => {
    const addresses = await resolve(name).catch(() => null);
    return addresses === null ? unresolved(name) : mixedNote(name, addresses, nodes);
  });
  return (await Promise.all(notes)).filter((note) => note !== null);
}

/** Where a name leads, for an operator who has just typed it. */
export async function describeName(
  name: string,
  nodes: readonly Ip[],
  resolve: Resolve = resolveName,
): Promise<{ readonly isExpected: boolean; readonly note: string }> {
  const resolved = await resolve(name).catch(() => []);
  if (resolved.length === 0) return { isExpected: false, note: unresolved(name) };
  const pointsTo = `${name} points to ${resolved.join(', ')}`;
  const ips = resolved.filter(isIp).map(parseIp);
  if (ips.some((ip) => nodes.includes(ip))) return { isExpected: true, note: pointsTo };
  // Debian and Ubuntu list a server's own name in /etc/hosts as 127.0.1.1.
  if (ips.every(isLoopback))
    return {
      isExpected: true,
      note: `${pointsTo} on this server: check its DNS records from another one`,
    };
  // A server behind NAT does not know its public address.
  if (ips.some(isPublicIpv4) && nodes.some(isPrivate) && !nodes.some(isPublicIpv4))
    return {
      isExpected: true,
      note: `${pointsTo}: NAT or a load balancer has to forward from there`,
    };
  return {
    isExpected: false,
    note: `${pointsTo}, which is right only for a service address, a balancer, a CDN or NAT`,
  };
}

/** RFC 1918, RFC 6598, and link-local addresses. */
const isPrivate = withinResources(
  '10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 100.64.0.0/10, 169.254.0.0/16',
);
const isPublicIpv4 = (ip: Ip): boolean =>
  familyOf(ip) === 'ipv4' && !isPrivate(ip) && !isLoopback(ip);

const unresolved = (name: string): string =>
  `this server finds no address for ${name}: clients may not find one either`;

function mixedNote(name: string, addresses: readonly string[], nodes: readonly Ip[]) {
  const family = nodes[0] === undefined ? null : familyOf(nodes[0]);
  const resolved = addresses.filter(isIp).map(parseIp);
  const inFamily = resolved.filter((ip) => familyOf(ip) === family);
  const others = inFamily.filter((ip) => !nodes.includes(ip));
  const pointsToNode = inFamily.some((ip) => nodes.includes(ip));
  if (!pointsToNode || others.length === 0) return null;
  return `${name} points to servers of this cluster, but also to ${others.join(', ')} outside the cluster: clients may get old data there`;
}
