/**
 * The steps that set up a node's agent, firewall and host names, and take the node out of service or back in.
 *
 * Terms:
 * - Agent: our daemon on each server. It reports `facts` about the server, and the `status` of the node.
 * - Enrolment: a request to a new server's agent, authenticated by its join secret, to prepare for the cluster.
 * - Named node: one that has an entry in a server's /etc/hosts. GlusterFS finds its peers by those names.
 * - Shut-out: the nodes isolate a degraded node, brick or link by firewall. To readmit is to end that.
 *
 * `until` polls a condition. With `failing`, an error means "not yet", and is shown to the operator.
 */

import {
  agentUnit,
  answersOf,
  count,
  hostName,
  type Ip,
  type IpFamily,
  type NodeFacts,
  type Ports,
  shutOutIn,
  timeoutsMs,
  until,
} from '@krillmanager/core';
import { fetchEnrolmentFacts } from '../observe/enrolment-facts.ts';
import type { Handlers } from './handler.ts';
import { nodesToAdmit, sendEnrolment } from './send-enrolment.ts';

export type NodeStep = Readonly<
  | { kind: 'agent.enable'; node: Ip }
  /** Opens the internal ports to the nodes only. For the server that founds a cluster, before its services listen. */
  | { kind: 'firewall.open'; node: Ip }
  | { kind: 'node.enrol'; node: Ip }
  | { kind: 'names.assign'; nodes: readonly Ip[] }
  /** Waits until glusterd uses this IP version. The enrolment sets it on a new server, and the agent on a member. */
  | { kind: 'glusterd.speak'; node: Ip; family: IpFamily }
  | { kind: 'peers.await'; node: Ip; nodes: readonly Ip[] }
  /** Drain and undrain only wait: an earlier step has stored the setting, and the node's agent applies it. */
  | { kind: 'node.drain'; node: Ip }
  | { kind: 'node.undrain'; node: Ip }
  | { kind: 'node.readmit'; node: Ip }
>;

export const nodeHandlers: Handlers<NodeStep> = {
  'agent.enable': {
    describe: ({ node }) => `start the agent on ${node}, now and at every boot`,
    apply: ({ node }, { ports }) => startAgent(ports, node, `on ${node}`),
  },
  'firewall.open': {
    describe: ({ node }) => `restrict the internal ports of ${node} to the nodes`,
    apply: async ({ node }, context) =>
      context.ports.prepareForNodes(node, await nodesToAdmit(context)),
  },
  'node.enrol': {
    describe: ({ node }) =>
      `enrol ${node} with its join secret, and open its internal ports to the nodes`,
    concurrentWith: ['node.enrol'],
    apply: ({ node }, context) => {
      const isEnrolled = async (): Promise<boolean> => {
        // A server writes /etc/hosts after its firewall and glusterd are prepared, so the names prove that it is ready.
        const namedNodes = (await sendEnrolment(node, context))?.named ?? [];
        return context.desired.nodes.every((ip) => namedNodes.includes(ip));
      };
      return until(isEnrolled, {
        clock: context.ports.clock,
        timeoutMs: timeoutsMs.trust,
        what: `${node} to accept this master`,
        hint: `see "journalctl -u ${agentUnit}" there. If it has --master, this server must send from that address`,
        failing: context.progress,
      });
    },
  },
  // Writes this server's /etc/hosts only. Other agents take the nodes from their enrolment, pool or volume.
  'names.assign': {
    describe: ({ nodes }) => `list ${count(nodes.length, 'node')} in /etc/hosts`,
    apply: ({ nodes }, { ports: { names } }) => names.assign(nodes),
  },
  'glusterd.speak': {
    describe: ({ node, family }) =>
      `set GlusterFS on ${node} to ${family === 'ipv6' ? 'IPv6' : 'IPv4'}`,
    apply: ({ node, family }, { ports: { agents, clock } }) =>
      until(async () => (await fetchEnrolmentFacts(agents, node))?.gluster?.family === family, {
        clock,
        timeoutMs: timeoutsMs.names,
        what: `glusterd on ${node} to change between IPv4 and IPv6`,
        hint: `see "journalctl -u ${agentUnit}" on ${node}; this is not possible while the server is in a pool`,
      }),
  },
  // GlusterFS refuses a volume if one peer cannot reach another by name.
  'peers.await': {
    describe: ({ node }) => `wait until GlusterFS on ${node} is connected to its peers`,
    concurrentWith: ['peers.await'],
    apply: ({ node, nodes }, { ports: { agents, clock } }) => {
      const reachesAll = async (): Promise<boolean> => {
        const facts = await fetchEnrolmentFacts(agents, node);
        return facts !== null && isConnected(facts, node, nodes);
      };
      return until(reachesAll, {
        clock,
        timeoutMs: timeoutsMs.names,
        what: `${node} to reach its peers`,
        hint: `see "gluster peer status" and "journalctl -u ${agentUnit}" on ${node}`,
      });
    },
  },
  'node.drain': {
    describe: ({ node }) =>
      `drain ${node}: its /ready check fails, and it closes each connection after one response`,
    apply: ({ node }, { ports }) => awaitDrained(ports, node, true),
  },
  'node.undrain': {
    describe: ({ node }) => `undrain ${node}: load balancers may send it clients again`,
    apply: ({ node }, { ports }) => awaitDrained(ports, node, false),
  },
  'node.readmit': {
    describe: ({ node }) => `end the shut-out of ${node}`,
    apply: ({ node }, { ports: { agents, askControl, clock }, desired: { nodes } }) => {
      const isReadmitted = async (): Promise<boolean> => {
        // Ask every agent to end the shut-out. Errors are ignored, because the isolated node may be down.
        await Promise.allSettled(nodes.map((ip) => askControl(ip, `/readmit?node=${node}`)));
        const answers = await answersOf(nodes, agents.status);
        // A shut-out needs the votes of all other nodes. So it has ended if one of them answers, and none reports it.
        const hasOtherAnswer = [...answers.keys()].some((ip) => ip !== node);
        return hasOtherAnswer && !shutOutIn(answers)?.nodes.includes(node);
      };
      return until(isReadmitted, {
        clock,
        timeoutMs: timeoutsMs.agentAnswer,
        what: `the cluster to readmit ${node}`,
        hint: 'it is still degraded, or the other agents do not answer: "krillmanager status" says why',
      });
    },
  },
};

function awaitDrained({ agents, clock }: Ports, node: Ip, isDrained: boolean): Promise<void> {
  const hasAppliedSetting = async (): Promise<boolean> => {
    const status = await agents.status(node);
    return status !== null && (status.drained ?? false) === isDrained;
  };
  return until(hasAppliedSetting, {
    clock,
    timeoutMs: timeoutsMs.drained,
    what: `the agent on ${node} to follow`,
    hint: 'see "krillmanager status"',
  });
}

/**
 * Starts the agent of this server, now and at every boot, and waits until it answers.
 * @param where names the server in the timeout message, e.g. "on 192.0.2.1"
 */
export async function startAgent(
  { units, agents, clock }: Pick<Ports, 'units' | 'agents' | 'clock'>,
  ip: Ip,
  where: string,
): Promise<void> {
  await units.enable(agentUnit);
  await until(async () => (await agents.facts(ip)) !== null, {
    clock,
    timeoutMs: timeoutsMs.agentStart,
    what: `the agent ${where} to answer`,
    hint: `see "journalctl -u ${agentUnit}"`,
  });
}

/** Whether `node`, by its `facts`, has a name for each of `nodes`, and its glusterd is connected to the others. */
export function isConnected(facts: NodeFacts, node: Ip, nodes: readonly Ip[]): boolean {
  const connectedPeers = facts.gluster?.connected ?? [];
  return nodes.every(
    (ip) =>
      facts.named.includes(ip) &&
      (ip === node || connectedPeers.includes(ip) || connectedPeers.includes(hostName(ip))),
  );
}
