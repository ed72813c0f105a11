import { readServerPair } from '@krillmanager/agent/logic';
import type { Agents, Ip, PeerQueries, Unverified } from '@krillmanager/core';
import type { SimulatedNode } from './simulated-node.ts';

const unverified = <Answer>(answer: Answer | null | undefined): Unverified<Answer> | null =>
  answer == null ? null : { unverified: answer };

/** The agents as one server reaches them. As on port 9654, only the members of one cluster know each other. */
export function simulatedAgents(self: Ip, nodeAt: (ip: Ip) => SimulatedNode): Agents & PeerQueries {
  const isOwn = (ip: Ip): boolean => ip === self || ip === '127.0.0.1';
  const running = (ip: Ip): SimulatedNode | null => {
    const node = nodeAt(isOwn(ip) ? self : ip);
    return node.machine.host.up && node.agentActive ? node : null;
  };
  const plain = (ip: Ip) => running(ip) ?? nodeAt(isOwn(ip) ? self : ip).impostor;

  const accessTo = async (ip: Ip): Promise<'member' | 'former' | 'refused' | 'closed'> => {
    const { cluster, settings } = (await running(ip)?.agent.load()) ?? {};
    const own = await nodeAt(self).agent.load();
    const ownCluster = own.cluster ?? own.former?.cluster;
    if (!cluster || !ownCluster) return 'closed';
    if (cluster.id !== ownCluster.id || nodeAt(ip).tlsCa !== nodeAt(self).tlsCa) return 'refused';
    return settings?.nodes.includes(self) ? 'member' : 'former';
  };
  const authenticated = async (ip: Ip) =>
    isOwn(ip) || (await accessTo(ip)) === 'member' ? running(ip) : null;

  return {
    facts: async (ip) => (await (await authenticated(ip))?.facts()) ?? null,
    status: async (ip) => (await (await authenticated(ip))?.status()) ?? null,
    plainFacts: async (ip) => unverified(await plain(ip)?.facts()),
    plainStatus: async (ip) => unverified(await plain(ip)?.status()),
    enrol: async (ip, request) => unverified(await running(ip)?.enrol(request, self)),
    // No simulated node steps aside: that has its own timer and simulation.
    serving: async () => null,
    serverPair: async (ip) => {
      const node = await authenticated(ip);
      return node && readServerPair(node.files).catch(() => null);
    },
    report: async (ip) => {
      const access = await accessTo(ip);
      const { peerReport } = nodeAt(ip);
      if (access === 'former') return { cluster: peerReport.cluster };
      return access === 'member' ? peerReport : unverified(plain(ip)?.peerReport);
    },
    membership: async (ip) => {
      // An impostor can listen on port 9654, too, with a certificate of its own.
      const access = nodeAt(ip).impostor === null ? await accessTo(ip) : 'refused';
      if (access === 'closed') return null;
      return access === 'refused' ? unverified(await plain(ip)?.status()) : nodeAt(ip).status();
    },
  };
}
