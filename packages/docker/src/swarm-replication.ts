/**
 * Tests whether a manager's replica of the Swarm's state follows the leader.
 *
 * No query shows that, because dockerd forwards all of them to the leader. Only its events come from
 * its own replica. So this writes the node's specification back unchanged, and waits for the event.
 */
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Replication, UserError } from '@krillmanager/core';
import type Dockerode from 'dockerode';
import { type DockerSocket, Engine } from './engine.ts';
import { requestTimeoutMs } from './policy.ts';
import type { NodeObject } from './swarm-nodes.ts';

/** @param eventTimeoutMs a healthy manager applies a change within milliseconds */
export function swarmReplication(socket: DockerSocket, eventTimeoutMs = 10_000) {
  const engine = new Engine(socket);
  const what = "waiting for the Swarm's events";
  return async (nodeId: string): Promise<Replication> => {
    const filters = JSON.stringify({ type: ['node'], node: [nodeId] });
    // The connection is silent until the event, and must outlast the other two deadlines.
    const connectionMs = requestTimeoutMs + eventTimeoutMs;
    const subscribe = (docker: Dockerode) => docker.getEvents({ filters });
    const events = (await engine.ask(what, subscribe, connectionMs)) as Readable;
    const firstEvent = new Promise<'replicated' | 'ended'>((resolve) => {
      events.once('data', () => resolve('replicated'));
      events.once('close', () => resolve('ended')).on('error', () => resolve('ended'));
    });
    try {
      if (!(await rewriteNode(engine, nodeId))) return 'refused';
      const timeout = sleep(eventTimeoutMs, 'missed' as const, { ref: false });
      const outcome = await Promise.race([firstEvent, timeout]);
      if (outcome === 'ended') throw new UserError(`${what}: Docker has closed the connection`);
      return outcome;
    } finally {
      events.destroy();
    }
  };
}

/** The update names the version that it has read, so it never undoes another one. */
const rewriteNode = (engine: Engine, nodeId: string): Promise<boolean> =>
  engine
    .ask(`updating node ${nodeId}`, async (docker) => {
      const node = docker.getNode(nodeId);
      const { Spec, Version }: NodeObject = await node.inspect();
      await node.update({ _query: { version: Version.Index }, _body: Spec });
      return true;
    })
    .catch(() => false);
