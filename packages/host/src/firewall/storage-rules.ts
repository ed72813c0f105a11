/**
 * Rules that keep GlusterFS away from an absent node, or from a barred brick: one that was replaced, or whose changes
 * the operator has given up (docs/adr/0044). Each function gives the input of `nft -f -` for a table of its own, which
 * is never saved for the next boot.
 */
import {
  agentPort,
  familyOf,
  glusterdPort,
  type Ip,
  type ServedPorts,
  serverPorts,
  usualSettings,
} from '@krillmanager/core';
import { rangeText } from './nft-ruleset.ts';
import { deletionRules } from './refusal-rules.ts';

/** The kernel forgets an address after this time, unless the agent renews the rules. */
export const closureExpiresSeconds = 30;

/** An agent asks another node's glusterd for its key from these ports. GlusterFS uses none of them. */
export const keyCheckPorts = { protocol: 'tcp', first: 24_100, last: 24_199 } as const;

const glusterRanges = serverPorts()
  .filter(({ use }) => use === 'GlusterFS')
  .map((ports) => rangeText(ports));
const glusterPorts = `{ ${glusterRanges.join(', ')} }`;
const brickPorts = glusterRanges.at(-1);
const reset = 'reject with tcp reset';

/** A set of addresses, with the start of a rule that matches it. All nodes have the same family. */
function addressSet(name: string, addresses: readonly Ip[], expires: boolean) {
  const isIpv6 = addresses.some((ip) => familyOf(ip) === 'ipv6');
  const elements = addresses.map((ip) =>
    expires ? `${ip} timeout ${closureExpiresSeconds}s` : ip,
  );
  const content = elements.length === 0 ? '' : ` elements = { ${elements.join(', ')} };`;
  const family = isIpv6 ? 'ip6' : 'ip';
  return {
    definition: `  set ${name} { type ${isIpv6 ? 'ipv6' : 'ipv4'}_addr; flags timeout;${content} }`,
    from: `${family} saddr @${name}`,
    to: `${family} daddr @${name}`,
  };
}

const chain = (hook: 'input' | 'output', rules: readonly string[]): string => `  chain ${hook} {
    type filter hook ${hook} priority filter - 10; policy accept;
    ${rules.join('\n    ')}
  }`;

const tableOf = (table: string, parts: readonly string[]): string =>
  `${deletionRules(table)}table ${table} {\n${parts.join('\n')}\n}\n`;

/** Refuses new connections only. So it ends nothing that works. */
export function absentNodeRules(nodes: readonly Ip[]): string {
  const table = 'inet krillmanager_absent';
  if (nodes.length === 0) return deletionRules(table);
  const { definition, from, to } = addressSet('nodes', nodes, true);
  // Also incoming: after a partition, both sides have closed the other's address.
  const keyCheck = `tcp sport ${rangeText(keyCheckPorts)} tcp dport ${glusterdPort} accept`;
  const opening = `tcp dport ${glusterPorts} tcp flags & (syn | ack) == syn`;
  return tableOf(table, [
    definition,
    chain('input', [keyCheck, `${from} ${opening} ${reset}`]),
    // `recover` would take a reset for the answer of a server that is up.
    chain('output', [keyCheck, `${to} ${opening} reject with icmpx type host-unreachable`]),
  ]);
}

export interface BarredAddresses {
  /** Other nodes, whose bricks are barred. */
  readonly nodes: readonly Ip[];
  /** If this node's brick is barred: all nodes, with this one. */
  readonly clients: readonly Ip[];
}

const barsAny = ({ nodes, clients }: BarredAddresses): boolean => nodes.length + clients.length > 0;

/** Also ends open connections. It stays if the agent dies. */
export function barredBrickRules(
  barred: BarredAddresses,
  served: ServedPorts = usualSettings.ports,
): string {
  const table = 'inet krillmanager_barred';
  return barsAny(barred) ? tableOf(table, barRules(barred, served)) : deletionRules(table);
}

/** The same rules for `ownedTable`, which a reload of the firewall does not remove. */
export const ownedBarRules = (
  barred: BarredAddresses,
  served: ServedPorts = usualSettings.ports,
): string | null => (barsAny(barred) ? barRules(barred, served).join('\n') : null);

function barRules(barred: BarredAddresses, served: ServedPorts) {
  const nodes = addressSet('nodes', barred.nodes, false);
  const clients = addressSet('clients', barred.clients, false);
  // The local end of any connection may have a port in the range of the bricks.
  const otherUses = serverPorts(served).filter(({ use }) => use !== 'GlusterFS');
  const otherPorts = [
    22,
    agentPort,
    ...Object.values(served),
    ...otherUses.map(({ first }) => first),
  ];
  const openPorts = `{ ${[...new Set(otherPorts)].join(', ')} }`;
  const exemptions = [
    'tcp flags & rst == rst accept',
    `tcp sport ${openPorts} accept`,
    `tcp dport ${openPorts} accept`,
  ];
  const resets = (address: string) =>
    ['dport', 'sport'].map((end) => `${address} tcp ${end} ${glusterPorts} ${reset}`);
  return [
    nodes.definition,
    clients.definition,
    chain('input', [
      ...exemptions,
      ...resets(nodes.from),
      `${clients.from} tcp dport ${brickPorts} ${reset}`,
    ]),
    chain('output', [
      ...exemptions,
      `${nodes.to} tcp dport ${glusterPorts} tcp flags & (syn | ack) == syn reject with icmpx type host-unreachable`,
      ...resets(nodes.to),
    ]),
  ];
}
