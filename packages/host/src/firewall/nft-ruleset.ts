import {
  agentPort,
  clusterPort,
  type Ip,
  type PortRange,
  type ServedPorts,
  serverPorts,
  usualSettings,
} from '@krillmanager/core';
import { deletionRules } from './refusal-rules.ts';

/** Which addresses may reach the ports between the cluster's servers. */
export type Scope = 'world' | readonly Ip[];

/** Stays open to former members, so that they learn of their removal. The agent tells them nothing else. */
export const formerMembersPort: PortRange = { protocol: 'tcp', first: clusterPort };

/** Works even if there is no table: a missing table cannot be deleted, so it is created first. */
const withoutTable = deletionRules('inet krillmanager');

/**
 * The product's table for `nft -f -`. It replaces the whole table, so it can be loaded repeatedly.
 *
 * In netfilter, an accept ends only one table, but a drop is final. So another table can still
 * close the ports that this table accepts, and a drop here applies to all.
 */
export function nftRuleset(
  scope: Scope,
  ports: ServedPorts = usualSettings.ports,
  networks: readonly string[] = [],
  former: readonly Ip[] = [],
): string {
  return `${withoutTable}table inet krillmanager {
  chain input {
    type filter hook input priority filter - 5; policy accept;
    iifname "lo" accept
    ${[...peerRules(former, [formerMembersPort]), ...rulesOf(scope, ports), ...balancerRules(scope, ports, networks)].join('\n    ')}
  }
  chain output {
    type filter hook output priority filter - 5; policy accept;
    ${onlyRoot(scope, ports).join('\n    ')}
  }
}
`;
}

/** Lets only root connect to GlusterFS. Without TLS, it would give the volume to any user's program on a node. */
function onlyRoot(scope: Scope, ports: ServedPorts): readonly string[] {
  const targets = scope === 'world' ? [''] : ['oifname "lo" ', ...addressMatches(scope, 'daddr')];
  const glusterMatches = matches(serverPorts(ports).filter(({ use }) => use === 'GlusterFS'));
  return targets.flatMap((to) =>
    glusterMatches.map(
      ({ match }) => `meta skuid != 0 ${to}${match} ${isSyn} reject with tcp reset`,
    ),
  );
}

const isSyn = 'tcp flags & (fin | syn | rst | ack) == syn';

function rulesOf(scope: Scope, ports: ServedPorts): readonly string[] {
  const [open, internalPorts] = [worldPorts(ports), serverPorts(ports)];
  if (scope === 'world') return accept([...open, ...internalPorts]);
  return [...accept(open), ...peerRules(scope, internalPorts), ...drop(internalPorts)];
}

/** The port for PROXY protocol, with a rule for each network: those of one set must not overlap. */
function balancerRules(
  scope: Scope,
  { balancers }: ServedPorts,
  networks: readonly string[],
): readonly string[] {
  if (scope === 'world') return [];
  const port = [{ protocol: 'tcp', first: balancers }] as const;
  const from = [...scope, ...networks].flatMap((network) =>
    accept(port, `${network.includes(':') ? 'ip6' : 'ip'} saddr ${network} `),
  );
  return [...from, ...drop(port)];
}

const peerRules = (peers: readonly Ip[], ports: readonly PortRange[]): readonly string[] =>
  addressMatches(peers, 'saddr').flatMap((from) => accept(ports, from));

/** One match for each family that has an address, IPv4 first. */
function addressMatches(peers: readonly Ip[], end: 'saddr' | 'daddr'): readonly string[] {
  const byFamily = Map.groupBy(peers, (ip): string => (ip.includes(':') ? 'ip6' : 'ip'));
  return ['ip', 'ip6'].flatMap((family) => {
    const ips = byFamily.get(family);
    return ips === undefined ? [] : `${family} ${end} ${set(ips)} `;
  });
}

const accept = (ports: readonly PortRange[], from = ''): readonly string[] =>
  matches(ports).map(({ match }) => `${from}${match} accept`);

/**
 * The local end of an outgoing connection may use any of the bricks' ports. So only packets that
 * open an incoming connection are dropped. This needs no connection tracking.
 */
const drop = (ports: readonly PortRange[]): readonly string[] =>
  matches(ports).map(({ protocol, match }) =>
    protocol === 'tcp' ? `${match} ${isSyn} drop` : `${match} drop`,
  );

const matches = (ports: readonly PortRange[]) =>
  (['tcp', 'udp'] as const)
    .map((protocol) => ({ protocol, of: ports.filter((port) => port.protocol === protocol) }))
    .filter(({ of }) => of.length > 0)
    .map(({ protocol, of }) => ({
      protocol,
      match: `${protocol} dport ${set(of.map((port) => rangeText(port)))}`,
    }));

const set = (elements: readonly string[]): string => `{ ${elements.join(', ')} }`;

/**
 * Ports for relying parties, browsers and load balancers. The agent tells unknown callers only
 * whether its node is ready. The port for PROXY protocol is for load balancers only, so it is not
 * included.
 */
export const worldPorts = ({ http, https, rrdp, rsync }: ServedPorts): readonly PortRange[] =>
  [http, https, rrdp ?? [], rsync, agentPort].flat().map((first) => ({ protocol: 'tcp', first }));

/** e.g. "24007-24008" */
export const rangeText = ({ first, last }: PortRange, separator = '-'): string =>
  last === undefined ? String(first) : `${first}${separator}${last}`;
