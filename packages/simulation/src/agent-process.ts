import type { Tasks } from '@krillmanager/agent/logic';
import {
  type Attempts,
  type Automation,
  controlRoutes,
  describeTick,
  isFailure,
  loopState,
  type MembershipWatch,
  membershipWatch,
  type NodePorts,
  newAgentState,
  newAttempts,
  nodeListAge,
  nodeStatus,
  openAutomation,
  openTasks,
  pauseAfter,
  reportLastSeen,
  startTasks,
  type Tick,
  tick,
} from '@krillmanager/agent/logic';
import {
  type ClusterSettings,
  type Ip,
  krillSpec,
  type NodeStatus,
  type PeerReport,
  paths,
  type ServiceName,
} from '@krillmanager/core';
import type { LocalState } from '@krillmanager/host';
import { localStore } from '@krillmanager/host';
import type { SimulatedServer, Surroundings } from './simulated-server.ts';
import { simulatedAdapters, withoutSockets } from './simulated-tasks.ts';

const archive = '/images.tar';

/** Runs the agent's real code on a simulated server, and holds what the process has in memory. */
export class AgentProcess {
  readonly ports: Omit<NodePorts, 'actions' | keyof ReturnType<typeof loopState>>;
  /** Null while the agent does not run. */
  actions: Automation | null = null;
  #tick: Tick | null = null;
  #tasks: Tasks | null = null;
  #state = newAgentState();
  #attempts: Attempts;
  #failures = 0;
  #restsUntilMs = 0;
  #membership: MembershipWatch;
  readonly #node: SimulatedServer;
  readonly #surroundings: Surroundings;

  constructor(node: SimulatedServer, surroundings: Surroundings) {
    const { cluster, release, agentsAt } = surroundings;
    const { machine } = node;
    const agents = agentsAt(machine.ip);
    this.#node = node;
    this.#surroundings = surroundings;
    machine.host.archives.set(archive, Object.values(release.images));
    this.ports = {
      ...machine,
      mount: node.mount,
      volume: node.files,
      names: node.names,
      local: node.local,
      clock: cluster.clock,
      seal: (secret, text) => `${secret.reveal()} sealed ${text}`,
      addresses: () => node.addresses,
      hasIpv6: () => true,
      role: 'member',
      withKrillPortTaken: () => [],
      membership: { check: (seen) => this.#membership.check(seen) },
      glusterd: node.glusterd,
      storageTls: node.storageTls,
      agents,
      brick: node.brick,
      release: () => node.installation.present.release,
      nginxStatus: async () =>
        node.refusesFiles ? 'ok' : ((await node.local.read(`${paths.serving}/nginx.conf`)) ?? ''),
      images: Object.values(release.images),
      imageArchive: async () => archive,
    };
    this.#attempts = this.#newAttempts();
    this.#membership = this.#newMembershipWatch();
  }

  /**
   * The agent observes and acts once. It does nothing if the machine is off, or if the agent is
   * stopped or paused.
   */
  async act(interposed: (ports: NodePorts) => NodePorts): Promise<void> {
    const { host } = this.#node.machine;
    if (!host.up || !this.#node.agentActive || host.clock.now() < this.#restsUntilMs) return;
    const { role, files, mount } = this.#node.storeOf(this.#node.role);
    this.actions ??= await openAutomation({
      local: this.#node.local,
      clock: host.clock,
      isDiskStalled: () => false,
      log: (line) => void this.#node.log.push(line),
    });
    const { actions } = this;
    // Its calls are synchronous, and stay inside the agent.
    const ports = {
      ...interposed({
        ...this.ports,
        ...loopState(this.#state),
        actions,
        role,
        mount,
        volume: files,
      }),
      actions,
    };
    this.#tasks ??= await this.#startTasks(actions);
    try {
      const done = await tick(ports, localStore(ports.local), this.#attempts);
      // No other cause makes an observation fail here.
      if (done.view === null) throw new Error(done.error);
      this.#tick = done;
      this.#failures = isFailure(done) ? this.#failures + 1 : 0;
      this.#restsUntilMs = host.clock.now() + pauseAfter(done, this.#failures);
      await this.#tasks.poll(done.view);
    } catch {
      // The agent died during its observation. systemd restarts it.
      this.end();
    }
    await this.#node.serving.synchronise();
    await this.#node.installation.follow(
      this.#node.local,
      this.#node.mount.tree,
      this.#surroundings.releases,
    );
  }

  async #startTasks(actions: Automation): Promise<Tasks> {
    const { machine, local, glusterd, brick, storageTls, installation, log } = this.#node;
    const { clock } = machine.host;
    const ports = {
      ...machine,
      ...simulatedAdapters(this.#node),
      ...withoutSockets,
      ...this.#node.storeOf(this.#node.role),
      ...this.#surroundings.taskPortsAt(machine.ip),
      ...{ actions, local, glusterd, brick, storageTls, clock },
      state: this.#state,
      served: this.#node.serving.files,
      brickSeed: this.#node.brickSeed,
      krillSpec: (id: string, settings: ClusterSettings) =>
        krillSpec(installation.present, id, settings),
      tryImage: (service: ServiceName) => this.#node.tryImage(service),
      status: () => this.status(),
      release: () => installation.present.release,
      monotonicMs: () => clock.now(),
      log: (line: string) => void log.push(line),
      warn: (line: string) => void log.push(`! ${line}`),
    };
    const tasks = openTasks(ports);
    await startTasks(tasks, ports);
    return tasks;
  }

  /** What it tells the others with its heartbeats. */
  get peerReport(): PeerReport & Pick<NodeStatus, 'cluster'> {
    return {
      cluster: this.#tick?.view.localState.cluster ?? null,
      serves: this.#node.serving.published,
      pause: this.actions?.pause() ?? null,
      ...reportLastSeen(this.#state.krillLastSeen, this.#node.machine.host.clock.now()),
    };
  }

  async askControl(url: string) {
    const { host } = this.#node.machine;
    if (!host.up || !this.#node.agentActive || !this.actions || !this.#tasks)
      throw new Error('no connection');
    const [path = '', query] = url.split('?');
    const readmit = (node: Ip) => void this.#node.log.push(`readmitting ${node}`);
    const route = controlRoutes(this.actions, this.#tasks.collectEvents, host.clock, readmit)[path];
    const { status = 404, body } = (await route?.(new URLSearchParams(query))) ?? {};
    return { status, body: JSON.stringify(body) };
  }

  async status(): Promise<NodeStatus | null> {
    // The agent may die during the request.
    const [last, tasks] = [this.#tick, this.#tasks];
    if (last === null || tasks === null) return null;
    const containers = await this.#node.containers().catch(() => null);
    const { mounted, answering } = await this.#node.storeOf(this.#node.role).mount.state();
    const status = nodeStatus({
      hostname: `host-${this.#node.machine.ip}`,
      rsync: this.#node.serving.published,
      release: this.#node.installation.present.release,
      view: { ...last.view, containers },
      ...tasks.sources(),
      brick: await this.#node.brick.report(),
      copies: mounted && answering ? await this.#node.mount.connectedBricks() : undefined,
      content: this.#node.serving.content(containers ?? [], this.#tick?.view.localState ?? {}),
      krillAnswers: (containers ?? []).some(({ name }) => name === 'krill'),
      krillRefusal: null,
      held: this.#node.serving.held,
      doing: describeTick(last),
    });
    tasks.recordStatus(status);
    const installation = this.#node.installation.state;
    return {
      ...status,
      ...nodeListAge(last.view, this.#node.machine.host.clock.now()),
      installation,
    };
  }

  /** With a damaged record, the agent keeps what it has last read. */
  async load(): Promise<Partial<LocalState>> {
    return localStore(this.#node.local)
      .load()
      .catch(() => this.#tick?.view.localState ?? {});
  }

  /** Only the files of the agent remain. */
  end(): void {
    this.#tick = null;
    this.#tasks = null;
    this.actions = null;
    this.#state = newAgentState();
    this.#attempts = this.#newAttempts();
    this.#membership = this.#newMembershipWatch();
    this.#failures = 0;
  }

  get action(): Tick['action'] | null {
    return this.#tick?.action ?? null;
  }

  #newAttempts(): Attempts {
    return newAttempts(() => this.#node.machine.host.clock.now());
  }

  #newMembershipWatch(): MembershipWatch {
    return membershipWatch({
      membership: this.#surroundings.agentsAt(this.#node.machine.ip).membership,
      peerTable: this.#state.peerTable,
      pool: this.#node.machine.pool,
      monotonicMs: () => this.#node.machine.host.clock.now(),
      isOutdated: () => this.#state.peerVerdict.isOutdated,
    });
  }
}
