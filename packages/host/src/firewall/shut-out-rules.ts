import {
  agentPort,
  clusterPort,
  type Ip,
  type ServedPorts,
  type ShutOut,
  serverPorts,
} from '@krillmanager/core';
import { runCommand } from '../run.ts';
import { rangeText } from './nft-ruleset.ts';

// A shut-out makes a degraded part look dead, so that GlusterFS and Swarm stop waiting for it. The part is a whole
// node, a node's brick, or the link between two nodes. `nodes` names the node, or both ends of the link.

/** A table of its own, so that it is never saved for the next boot. */
const table = 'inet krillmanager_degraded';
const withoutTable = `table ${table}\ndelete table ${table}\n`;

/** The kernel forgets the address after this time. So no rule outlasts an agent that has died. */
export const shutOutExpiresSeconds = 15;

/** The node whose traffic this one rejects; null if it has nothing to do. */
export function rejectedPeer({ kind, nodes }: ShutOut, self: Ip): Ip | null {
  // A node's own client of the volume waits for its hanging brick, too.
  if (kind === 'brick') return nodes[0] ?? null;
  // The two ends of a link reject each other. A degraded node is rejected by all other nodes.
  return nodes.includes(self) === (kind === 'link')
    ? (nodes.find((ip) => ip !== self) ?? null)
    : null;
}

/**
 * The input of `nft -f -` for this node. A reset ends open connections at their next packet, and
 * refuses new ones at once. Agents and public ports stay open. So does Krill's port on this node,
 * so that a node that is shut out still passes calls on.
 */
export function shutOutRules(shutOut: ShutOut | null, self: Ip, served: ServedPorts): string {
  const peer = shutOut && rejectedPeer(shutOut, self);
  if (shutOut === null || peer === null) return withoutTable;
  const [family, type] = peer.includes(':') ? ['ip6', 'ipv6_addr'] : ['ip', 'ipv4_addr'];
  const portsOf = (...uses: readonly string[]) =>
    serverPorts(served).filter(({ use, protocol }) => protocol === 'tcp' && uses.includes(use));
  const set = (ports: readonly (string | number)[]) => `{ ${[...new Set(ports)].join(', ')} }`;
  const ranges = (ports: ReturnType<typeof portsOf>) => set(ports.map((each) => rangeText(each)));
  const reject = (end: 'sport' | 'dport', ports: string) =>
    `tcp ${end} ${ports} reject with tcp reset`;
  const krill = portsOf('Krill').map(({ first }) => first);
  // The last of GlusterFS's port ranges is that of the bricks.
  const bricks = ranges(portsOf('GlusterFS').slice(-1));
  const closedPorts = ranges(portsOf('Docker Swarm', 'GlusterFS'));
  // The local end of any connection may have a port in the range of the bricks.
  const openPorts = set([clusterPort, agentPort, ...krill, ...Object.values(served)]);
  const acceptRules = [`tcp sport ${openPorts} accept`, `tcp dport ${openPorts} accept`];
  const rejectRules = [reject('dport', closedPorts), reject('sport', closedPorts)];
  const [incoming, outgoing] =
    shutOut.kind === 'brick'
      ? [[], [...acceptRules, reject('dport', bricks)]]
      : [
          [...acceptRules, ...rejectRules],
          [reject('dport', set(krill)), ...acceptRules, ...rejectRules],
        ];
  const chain = (hook: string, address: string, rules: readonly string[]) => `  chain ${hook} {
    type filter hook ${hook} priority filter - 10; policy accept;
    tcp flags & rst == rst accept
${rules.map((rule) => `    ${family} ${address} @peer ${rule}\n`).join('')}  }`;
  return `${withoutTable}table ${table} {
  set peer {
    type ${type}; flags timeout;
    elements = { ${peer} timeout ${shutOutExpiresSeconds}s }
  }
${chain('input', 'saddr', incoming)}
${chain('output', 'daddr', outgoing)}
}
`;
}

/** Replaces the rules in one transaction. It writes to no disk. */
export async function applyNftRules(rules: string): Promise<void> {
  await runCommand(['nft', '-f', '-'], { input: rules, timeoutMs: 10_000 });
}
