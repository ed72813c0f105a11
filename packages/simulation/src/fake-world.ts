import type { NodePorts } from '@krillmanager/agent/logic';
import {
  type Agents,
  agentUnit,
  type Certificates,
  type Ip,
  type NodeFacts,
  type PeerQueries,
  type Ports,
  Secret,
  type Units,
} from '@krillmanager/core';
import type { LockHolder } from '@krillmanager/host';
import type { Jobs } from '@krillmanager/tasks';
import { FakeCluster } from '@krillmanager/testkit/fakes/fake-cluster';
import { fakeCertificates } from './fake-certificates.ts';
import type { FakeRelease } from './fake-installation.ts';
import { FakeKrill } from './fake-krill.ts';
import { VolumeTrees } from './fake-mount.ts';
import { simulatedAgents } from './simulated-agents.ts';
import { SimulatedNode } from './simulated-node.ts';

/** An idle agent observes again after 10 s. */
const longestRestMs = 10_000;

/**
 * Everything that a command needs, in memory: machines with our package, whose agents act whenever
 * time passes, and a Krill on the node that Swarm chooses.
 */
export class FakeWorld {
  readonly cluster: FakeCluster;
  readonly nodes: readonly SimulatedNode[];
  readonly krill = new FakeKrill();
  /** All releases that exist, by their name. */
  readonly releases = new Map<string, FakeRelease>();
  /** The locks that commands hold, by their name. */
  readonly locks = new Map<string, LockHolder>();
  readonly #certificates: Certificates;
  /** Wraps the ports between an agent and its machine. By default it changes nothing. */
  interposed: (ports: NodePorts) => NodePorts = (ports) => ports;
  #tokens = 0;

  constructor(
    ips: readonly Ip[],
    release: FakeRelease,
    jobsAt: (world: FakeWorld, ip: Ip) => Jobs,
  ) {
    this.releases.set(release.release, release);
    this.cluster = new FakeCluster(ips);
    this.#certificates = fakeCertificates(this.cluster.clock);
    const { cluster, releases } = this;
    const taskPortsAt = (ip: Ip) => {
      const { units, certificates, agents } = this.portsAt(ip);
      const volumeLock = (command: string) => this.lock('volume', ip, command);
      return {
        units,
        certificates,
        agents,
        peers: this.#agentsAt(ip),
        volumeLock,
        jobs: jobsAt(this, ip),
      };
    };
    const around = {
      krill: this.krill,
      cluster,
      trees: new VolumeTrees(),
      release,
      releases,
      agentsAt: (ip: Ip) => this.#agentsAt(ip),
      taskPortsAt,
    };
    this.nodes = cluster.machines.map((machine) => new SimulatedNode(machine, around));
  }

  at(ip: Ip): SimulatedNode {
    const node = this.nodes.find(({ machine }) => machine.ip === ip);
    if (!node) throw new Error(`${ip} is no node of this world`);
    return node;
  }

  /** Lets time pass. Then every agent observes and acts once, and Krill continues. */
  async pass(ms: number): Promise<void> {
    await this.cluster.clock.sleep(ms);
    for (const node of this.nodes) await node.agent.act(this.interposed);
    if (this.locks.has('krill')) return;
    for (const { machine, mount } of this.nodes) {
      for (const service of this.cluster.swarms.runningOn(machine.ip)) {
        this.krill.run(service, mount.tree, this.cluster.clock.now());
      }
    }
  }

  /**
   * Lets the agents finish their work. They delay some of it for a minute, e.g. a second restart.
   */
  async settle(): Promise<void> {
    for (let polls = 0; polls < 10; polls += 1) await this.pass(longestRestMs);
  }

  /** The node on which Krill's container runs. */
  krillAt(): Ip | undefined {
    const ips = this.nodes.map(({ machine }) => machine.ip);
    return ips.find((ip) => this.cluster.swarms.runningOn(ip).length > 0);
  }

  /** The ports to the daemons and files of a node. simulated-machine.ts adds those of a command. */
  portsAt(
    ip: Ip,
  ): Omit<
    Ports,
    | 'backups'
    | 'becomeMirror'
    | 'prepareForNodes'
    | 'isAcmeDue'
    | 'orderAcme'
    | 'bricks'
    | 'keys'
    | 'local'
    | 'krillData'
    | 'holdKrill'
    | 'rejoinParents'
    | 'backUp'
    | 'copyToVolume'
    | 'tryKrill'
    | 'tryServing'
  > & { readonly peers: PeerQueries } {
    const node = this.at(ip);
    const { swarm, pool } = node.machine;
    const { clock } = this.cluster;
    return {
      swarm,
      pool,
      storageTls: node.storageTls,
      mount: node.mount,
      files: node.files,
      names: node.names,
      units: this.#unitsOf(node),
      agents: this.#agentsAt(ip),
      peers: this.#agentsAt(ip),
      certificates: this.#certificates,
      clock: { now: () => clock.now(), sleep: (ms) => this.pass(ms) },
      seal: (secret, text) => `${secret.reveal()} sealed ${text}`,
      randomToken: () => {
        this.#tokens += 1;
        return new Secret(`random-${this.#tokens}`.padEnd(64, '.'));
      },
    };
  }

  /** @param taken gets the function that releases it, for the end of its process */
  lock(name: string, ip: Ip, command: string, taken?: (release: () => unknown) => void) {
    const { locks, cluster } = this;
    return {
      tryLock: async () => {
        const holder = locks.get(name);
        if (holder !== undefined) return { held: false, holder } as const;
        const own = { host: `host-${ip}`, pid: 1, command, sinceMs: cluster.clock.now() };
        locks.set(name, own);
        const release = async () => void (locks.get(name) === own && locks.delete(name));
        taken?.(release);
        return { held: true, release, renew: async () => undefined } as const;
      },
    };
  }

  factsAt(ip: Ip): Promise<NodeFacts> {
    return this.at(ip).facts();
  }

  #unitsOf(node: SimulatedNode): Units {
    const set = (active: boolean) => async (unit: string) => {
      if (unit !== agentUnit) return;
      node.agentActive = active;
      if (!active) node.endAgent();
    };
    return {
      isActive: async (unit) => unit === agentUnit && node.agentActive,
      enable: set(true),
      restart: set(true),
      disable: set(false),
    };
  }

  #agentsAt(ip: Ip): Agents & PeerQueries {
    return simulatedAgents(ip, (other) => this.at(other));
  }
}
