/**
 * The steps that remove a node. A plan has them in this order: move Krill away, demote the node,
 * evict it (order its agent to leave), remove it from Docker Swarm and from the GlusterFS pool, and
 * delete its records from the shared volume (`files`).
 *
 * Invariant: the records are deleted last, so the next run finds and completes an interrupted removal.
 */

import {
  agentUnit,
  type Ip,
  krillLabel,
  memberSchema,
  onVolume,
  readableToAll,
  readRecord,
  timeoutsMs,
  until,
} from '@krillmanager/core';
import { fetchEnrolmentFacts } from '../observe/enrolment-facts.ts';
import type { Ask, Handlers } from './handler.ts';
import { recordedNodeId } from './join.ts';
import { describeBackups, removeKeyCopies } from './remove-key-copies.ts';

export type LeaveStep = Readonly<
  /** Forgets a lost node, so that a new server with the same address can join. */
  | { kind: 'node.replace'; node: Ip; destructive: true }
  /** `isFailover`: Krill runs there now. */
  | { kind: 'krill.vacate'; node: Ip; isFailover?: true }
  /** Unlike `krill.vacate`, it does not wait for Krill, which may need the upgrade to start. */
  | { kind: 'krill.keepOff'; node: Ip }
  | { kind: 'swarm.demote'; node: Ip }
  /** `backups` are the paths of its automatic backups. */
  | { kind: 'node.evict'; node: Ip; backups?: readonly string[]; destructive: true }
  | { kind: 'swarm.remove'; node: Ip; nodeId: string; destructive: true }
  | ({ kind: 'pool.detach' } & PoolMember)
  | { kind: 'member.forget'; node: Ip }
>;

interface PoolMember {
  readonly node: Ip;
  readonly host: string;
  /** Set if the node's agent does not answer. It is "up" if glusterd or Swarm still sees the server. */
  readonly silent?: 'down' | 'up';
  readonly destructive: true;
}

/** Shown to the operator before a running server is removed by force. */
const stillRunningWarning =
  'it is up, but its agent does not answer; it keeps serving old data until its agent runs again';

const askRemoval: Ask = (nodes) => ({
  title: `Removing ${nodes.join(', ')} from the cluster`,
  word: `remove ${nodes.join(' ')}`,
});

export const leaveHandlers: Handlers<LeaveStep> = {
  'node.replace': {
    describe: ({ node }) =>
      `replace ${node} by the new server there: what only the old one had is lost, and it must not be switched on again`,
    ask: (nodes) => ({
      title: `Replacing ${nodes.join(', ')}`,
      word: `replace ${nodes.join(' ')}`,
    }),
    apply: async ({ node }, { ports: { files, swarm } }) => {
      const record = await readRecord(files, onVolume.member(node), memberSchema);
      const entries = (await swarm.nodes()).filter(
        ({ id, address }) => id === record?.swarmNodeId || address === node,
      );
      for (const { id } of entries) {
        await swarm.setRole(id, 'worker');
        await swarm.removeNode(id);
      }
      await files.remove(onVolume.node(node));
    },
  },
  // Swarm stops a task if its node loses the label, and starts it on a node that has the label.
  'krill.vacate': {
    describe: ({ node, isFailover }) =>
      isFailover
        ? `fail Krill over from ${node} to another node`
        : `exclude ${node} from Krill's failover`,
    apply: async ({ node }, { ports }) => {
      const id = await recordedNodeId(ports, node);
      await ports.swarm.setLabel(id, krillLabel, null);
      const hasFailedOver = async (): Promise<boolean> => {
        const krill = (await ports.swarm.services()).find(({ name }) => name === 'krill');
        return krill === undefined || (krill.running === 1 && krill.nodeId !== id);
      };
      await until(hasFailedOver, {
        clock: ports.clock,
        timeoutMs: timeoutsMs.krillRunning,
        what: `Krill to fail over from ${node} to another node`,
        hint: 'see "docker service ps krillmanager-krill --no-trunc"',
      });
    },
  },
  'krill.keepOff': {
    describe: ({ node }) => `exclude ${node} from Krill's failover until it has this release`,
    apply: async ({ node }, { ports }) =>
      ports.swarm.setLabel(await recordedNodeId(ports, node), krillLabel, null),
  },
  'swarm.demote': {
    describe: ({ node }) => `make ${node} a Swarm worker`,
    apply: async ({ node }, { ports }) =>
      ports.swarm.setRole(await recordedNodeId(ports, node), 'worker'),
  },
  'node.evict': {
    describe: ({ node, backups }) =>
      `remove ${node} from the cluster: it stops serving${backups ? `. ${describeBackups(backups)}` : ''}`,
    ask: askRemoval,
    apply: async ({ node, backups = [] }, context) => {
      const { files, agents, clock } = context.ports;
      // An agent that has left already has closed its port.
      if ((await fetchEnrolmentFacts(agents, node))?.cluster !== null)
        await removeKeyCopies(node, backups, context);
      await files.write(onVolume.evicted(node), '{}', readableToAll);
      const hasLeft = async (): Promise<boolean> => {
        const facts = await fetchEnrolmentFacts(agents, node);
        return facts !== null && facts.cluster === null && facts.swarm.state === 'inactive';
      };
      await until(hasLeft, {
        clock,
        timeoutMs: timeoutsMs.eviction,
        what: `${node} to leave`,
        hint: `see "journalctl -u ${agentUnit}" on ${node}; switch it off to remove it by force`,
      });
    },
  },
  'swarm.remove': {
    describe: ({ node }) => `remove ${node} from the Swarm`,
    ask: askRemoval,
    apply: ({ nodeId }, { ports: { swarm } }) => swarm.removeNode(nodeId),
  },
  'pool.detach': {
    describe: ({ node, silent }) =>
      `remove ${node} from the GlusterFS pool${silent ? ` by force: ${silent === 'up' ? stillRunningWarning : "it does not answer, so its disk keeps Krill's keys and any backups"}` : ''}`,
    ask: askRemoval,
    // `detach` always uses force, so `silent` changes only what the operator is told.
    apply: ({ host }, { ports: { pool } }) => pool.detach(host),
  },
  'member.forget': {
    describe: ({ node }) => `delete the records of ${node} from the volume`,
    apply: async ({ node }, { ports: { files, swarm } }) => {
      // `swarm.remove` misses a server that has joined without a record, or after the plan was made. So
      // search by its address, too.
      const staleEntries = (await swarm.nodes()).filter(({ address }) => address === node);
      for (const { id } of staleEntries) await swarm.removeNode(id);
      await files.remove(onVolume.node(node));
    },
  },
};
