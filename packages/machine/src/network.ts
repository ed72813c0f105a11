import { agentPort, type Ip } from '@krillmanager/core';
import {
  addressTowards,
  allListeningPorts,
  applyClusterPorts,
  countConnections,
  type FirewallRequest,
  type FirewallScope,
  hasClusterTable,
  listenerUids,
  ownIpv4Routes,
  planClusterPorts,
  readForeignFirewalls,
  resolveName,
  runCommand,
  serviceAddresses,
  tcpAnswers,
  tcpReaches,
} from '@krillmanager/host';
import { isForeign, losesLargePackets } from '@krillmanager/peers/diagnose-agent';

export const network = {
  hostName: async (): Promise<string> =>
    (await runCommand(['hostname', '-f'], { timeoutMs: 10_000 })).stdout.trim(),
  resolve: resolveName,
  addressTowards,
  serviceAddresses,
  routes: ownIpv4Routes,
  listening: allListeningPorts,
  listenerUids,
  countConnections,
  reaches: tcpReaches,
  answers: tcpAnswers,
  roundTrip,
  losesLargePackets: (ip: Ip) => losesLargePackets(ip),
  /** Whether the agent there belongs to another cluster. */
  isForeign: (ip: Ip) => isForeign(ip),
};

export const firewall = {
  apply: async (scope: FirewallScope, request: FirewallRequest) =>
    applyClusterPorts(await planClusterPorts(scope, request)),
  isLoaded: hasClusterTable,
  /** The rules of other programs. */
  readForeign: readForeignFirewalls,
};

/** The shortest time of some connections to that server's agent, in ms; null if it accepts none. */
async function roundTrip(ip: Ip): Promise<number | null> {
  const times: number[] = [];
  while (times.length < 5) {
    const beganMs = performance.now();
    if (!(await tcpReaches(ip, agentPort))) return null;
    times.push(performance.now() - beganMs);
    // One sample is enough for a server that is near.
    if (Math.min(...times) < 2) break;
  }
  return Math.min(...times);
}
