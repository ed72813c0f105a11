import {
  type Ip,
  type NodeFacts,
  type NodeStatus,
  paths,
  type SealedEnrolment,
  Secret,
} from '@krillmanager/core';
import { answerEnrolment } from '@krillmanager/machine/enrolment/answer-enrolment';
import { writeTerms } from '@krillmanager/machine/enrolment/enrolment-terms';
import { nodeFacts } from '@krillmanager/machine/facts/node-facts';
import type { FakeMachine } from '@krillmanager/testkit/fakes/fake-cluster';
import { AgentProcess } from './agent-process.ts';

import { SimulatedServer, type Surroundings } from './simulated-server.ts';

export const joinSecret = new Secret('the-join-secret-of-all-simulated-slaves');

/** A simulated server with its agent. */
export class SimulatedNode extends SimulatedServer {
  readonly agent: AgentProcess;
  /** Another account's program, which answers while the agent is stopped. */
  impostor: Pick<SimulatedNode, 'facts' | 'status' | 'peerReport'> | null = null;

  constructor(machine: FakeMachine, surroundings: Surroundings) {
    super(machine, surroundings);
    this.agent = new AgentProcess(this, surroundings);
  }

  /** Puts a new machine in its place, with the same address and an agent that waits for a master. */
  async replaceMachine(): Promise<void> {
    const { ip, host, swarm, containers } = this.machine;
    host.powerOn();
    for (const { name } of await containers.list()) await containers.remove(name);
    await swarm.leave();
    await this.mount.unmount();
    await this.names.assign([]);
    host.images.clear();
    this.local.files.clear();
    this.local.directories.clear();
    this.ownBrick.lose();
    this.pools.forget(ip);
    this.endAgent();
    this.serving.published = null;
    await this.storageTls.close();
    this.awaitMaster();
  }

  async enrol(request: SealedEnrolment, caller: Ip): Promise<NodeFacts> {
    await answerEnrolment(request, caller, { ...this.agent.ports, admitNodes: this.admitNodes });
    return this.facts();
  }

  /** As "krillmanager --slave=1 init" with the file of all simulated servers. */
  awaitMaster(): void {
    // The fake disk writes at once.
    void writeTerms(this.local, { master: null, secret: joinSecret });
    this.agentActive = true;
  }

  status(): Promise<NodeStatus | null> {
    return this.agent.status();
  }

  get peerReport(): AgentProcess['peerReport'] {
    return this.agent.peerReport;
  }

  askControl(url: string) {
    return this.agent.askControl(url);
  }

  endAgent(): void {
    this.agent.end();
  }

  async facts(): Promise<NodeFacts> {
    // The agent does this when it starts.
    if (this.agentActive && !this.local.directories.has(paths.storageTls))
      await this.storageTls.prepare();
    const { ip, host } = this.machine;
    return nodeFacts({
      ports: this.agent.ports,
      release: this.installation.present.release,
      listening: async () => this.foreignPorts,
      machine: async () => ({
        hostname: `host-${ip}`,
        addresses: [ip],
        clockMs: host.clock.now(),
        brick: this.ownBrick.state(),
        disks: this.disks,
        pathProblems: this.pathProblems,
        routes: this.routes,
        memoryBytes: this.memoryBytes,
        named: await this.names.named(),
      }),
    });
  }
}
