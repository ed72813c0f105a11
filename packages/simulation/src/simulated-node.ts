import type { TaskPorts, Tasks } from '@krillmanager/agent/logic';
import {
  type Attempts,
  type Automation,
  controlRoutes,
  describeTick,
  isFailure,
  type MembershipWatch,
  membershipWatch,
  type NodePorts,
  newAttempts,
  newShared,
  nodeListAge,
  nodeStatus,
  openAutomation,
  pauseAfter,
  type ServedContent,
  startTasks,
  type Tick,
  takeTrust,
  tick,
} from '@krillmanager/agent/logic';
import { nodeFacts } from '@krillmanager/agent/machine/node-facts';
import { rejoinPool } from '@krillmanager/agent/machine/recruitment';
import type { Store } from '@krillmanager/agent/machine/store';
import { mirrorMount } from '@krillmanager/agent/machine/store';
import type { HeldUpdate, Listing, Role } from '@krillmanager/core';
import {
  type Agents,
  type ContainerState,
  familyOf,
  formatBrick,
  type Glusterd,
  hostName,
  type Ip,
  type NodeFacts,
  type NodeStatus,
  onVolume,
  type PeerQueries,
  type PeerReport,
  type PoolRecord,
  paths,
  type RepositoryVersion,
  rootOnly,
  Secret,
  sessionAndSerial,
  type TrustOffer,
  volumeName,
} from '@krillmanager/core';
import type { Memory, ServedFiles } from '@krillmanager/host';
import { localStore } from '@krillmanager/host';
import { storageTls } from '@krillmanager/storage/glusterd/storage-tls';
import type { FakeCluster, FakeMachine } from '@krillmanager/testkit/fakes/fake-cluster';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { type PoolWorld, uuidOf } from '@krillmanager/testkit/fakes/pool-world';
import { FakeHostNames } from './fake-host-names.ts';
import { FakeInstallation, type FakeRelease } from './fake-installation.ts';
import type { FakeKrill } from './fake-krill.ts';
import { FakeMount, type VolumeTrees } from './fake-mount.ts';
import { simulatedTaskPorts } from './simulated-tasks.ts';
import { fakeVolumeFiles, VolumeTree } from './volume-tree.ts';

const archive = '/images.tar';
const nothing = { session: null, serial: null, certificateProblem: null } as const;

/** What all nodes share. */
export interface Surroundings {
  readonly cluster: FakeCluster;
  readonly trees: VolumeTrees;
  readonly krill: Pick<FakeKrill, 'removal'>;
  /** The one that all nodes have at first. */
  readonly release: FakeRelease;
  readonly releases: ReadonlyMap<string, FakeRelease>;
  readonly agentsAt: (ip: Ip) => Agents & PeerQueries;
  /** What the tasks of a node get from the world. */
  readonly taskPortsAt: (
    ip: Ip,
  ) => Pick<TaskPorts, 'units' | 'certificates' | 'volumeLock' | 'agents' | 'askPeer' | 'jobs'>;
}

/** A machine with our package. It runs the agent's own code with fake daemons. */
export class SimulatedNode {
  readonly machine: FakeMachine;
  readonly mount: FakeMount;
  readonly local = new FakeHostFiles();
  readonly names = new FakeHostNames();
  /** Whether systemd runs the agent. */
  agentActive = false;
  /** Another account's program, which answers while the agent is stopped. */
  impostor: Pick<SimulatedNode, 'facts' | 'status' | 'peerReport'> | null = null;
  /** Agents with different ones refuse each other's certificates. */
  tlsCa = 'first';
  /** Whether NGINX goes on with its former files when it is to load new ones. */
  refusesFiles = false;
  addresses: readonly Ip[];
  /** The files that have wrong bytes in this server's brick. */
  readonly corruptFiles = new Set<string>();
  /** The ports of other programs. */
  foreignPorts: readonly number[] = [];
  routes: NonNullable<NodeFacts['routes']> = [];
  memoryBytes = 8 * 2 ** 30;
  freeBytes = 20 * 2 ** 30;
  readonly installation: FakeInstallation;
  readonly #releases: Surroundings['releases'];
  readonly #pools: PoolWorld;
  readonly #trees: VolumeTrees;
  readonly #krill: Surroundings['krill'];
  readonly #ports: Omit<NodePorts, 'actions'>;
  /** Null while the agent does not run. */
  actions: Automation | null = null;
  #tick: Tick | null = null;
  /** The agent's log. A warning begins with "!". */
  readonly log: string[] = [];
  /** On a mirror: its directory, and the notification of its origin. */
  mirrorTree = new VolumeTree();
  origin = '<notification session_id="8a9c2a2e-6a3c-4a11-9a53-2b9b6a4b8f11" serial="7">';
  readonly #taskPortsAt: Surroundings['taskPortsAt'];
  #tasks: Tasks | null = null;
  #shared = newShared();
  #isComplete = false;
  #keys = 0;
  #published: RepositoryVersion | null = null;
  #held: HeldUpdate | null = null;
  #attempts: Attempts;
  #failures = 0;
  #restsUntilMs = 0;
  readonly #agents: PeerQueries;
  #membership: MembershipWatch;

  constructor(
    machine: FakeMachine,
    { cluster, trees, krill, release, releases, agentsAt, taskPortsAt }: Surroundings,
  ) {
    this.#taskPortsAt = taskPortsAt;
    const { host, ip } = machine;
    this.machine = machine;
    this.addresses = [ip];
    const agents = agentsAt(ip);
    this.#agents = agents;
    this.#attempts = this.#newAttempts();
    this.#membership = this.#newMembershipWatch();
    this.installation = new FakeInstallation(release);
    this.#releases = releases;
    this.#pools = cluster.pools;
    this.#trees = trees;
    this.#krill = krill;
    this.mount = new FakeMount(host, cluster.pools, trees);
    host.archives.set(archive, Object.values(release.images));
    host.names = this.names;
    host.tls.files = this.local;
    // As `install` leaves it.
    host.tls.isOn = true;
    host.directories = { has: (path) => this.#exists(path) };
    this.#ports = {
      ...machine,
      mount: this.mount,
      volume: this.files,
      names: this.names,
      local: this.local,
      clock: cluster.clock,
      seal: (secret, text) => `${secret.reveal()} sealed ${text}`,
      addresses: () => this.addresses,
      hasIpv6: () => true,
      role: 'member',
      recruitedOver: () => null,
      withKrillPortTaken: () => [],
      membership: { check: (seen) => this.#membership.check(seen) },
      glusterd: this.glusterd,
      storageTls: this.storageTls,
      agents,
      brick: this.brick,
      lag: () => this.#shared.peers.lag,
      imageRepair: () => this.#shared.images,
      nginxStatus: async () =>
        this.refusesFiles ? 'ok' : ((await this.local.read(`${paths.serving}/nginx.conf`)) ?? ''),
      images: Object.values(release.images),
      imageArchive: async () => archive,
    };
  }

  get storageTls() {
    const selfSigned = async () => {
      this.#keys += 1;
      const name = Buffer.from(`${this.machine.ip} ${this.#keys}`).toString('base64');
      const certificate = `-----BEGIN CERTIFICATE-----\n${name}\n-----END CERTIFICATE-----\n`;
      return { certificate, key: new Secret(`key ${name}\n`) };
    };
    return storageTls({ local: this.local, glusterd: this.glusterd, selfSigned });
  }

  get glusterd(): Glusterd {
    const { ip, host } = this.machine;
    const { tls } = host;
    return {
      family: async () => familyOf(ip),
      setAddressFamily: async () => undefined,
      tls: async () => (tls.isOn ? 'on' : 'off'),
      setTls: async (isOn) => {
        tls.isOn = isOn;
      },
      useTlsFiles: async (identity, trusted) => {
        tls.paths = { identity, trusted };
      },
      uuid: async () => uuidOf(ip),
      opVersion: async () => 100_000,
      isPooled: async () => (await this.machine.pool.peers()).length > 0,
      volumes: async () => [...this.#pools.poolOf(ip).volumes.keys()],
      takePlace: async (self, pool) => this.#pools.takePlace(self, pool),
      forgetPool: async () => this.#pools.forget(ip),
      hasFailed: async () => false,
      restart: async () => undefined,
      hasDamagedPeers: async () => false,
      writePeers: async () => undefined,
    };
  }

  /** All simulated copies share one tree, so none is ever ahead. */
  get brick(): NodePorts['brick'] {
    return {
      report: async () => {
        this.#isComplete &&= this.#brick() === 'used';
        return this.#brick() === 'used' ? { complete: this.#isComplete, aheadOf: [] } : null;
      },
      lookUpUnhealed: async () => undefined,
      removeWithoutGfid: async () => [],
      findSplitBrains: async () => [],
      markComplete: async () => {
        this.#isComplete = true;
      },
    };
  }

  /** The content of this server's own copy, also without a quorum. */
  get ownTree(): VolumeTree | null {
    const volume = this.#pools.poolOf(this.machine.ip).volumes.get(volumeName);
    return volume === undefined ? null : this.#trees.of(volume);
  }

  /** All simulated bricks share one tree, so a seed has nothing to copy. */
  get brickSeed(): TaskPorts['brickSeed'] {
    const note = (what: string) => async () => void this.log.push(what);
    return {
      isMarked: async () => true,
      pack: note('packed'),
      unpack: note('unpacked'),
      exists: async () => false,
      discard: note('discarded'),
    };
  }

  /** Hashes would cost time, and only equality counts. */
  listBrick(): Listing {
    const names = [...(this.ownTree?.files.keys() ?? [])];
    return new Map(names.map((path) => [path, `id ${this.corruptFiles.has(path)}`]));
  }

  /** What its krillsync has written. */
  get served(): ServedFiles {
    return {
      rrdp: async () => this.#published,
      rsync: async () => this.#published,
      lacksTree: async () => false,
      held: async () => this.#held,
      health: async () => ({}),
    };
  }

  get files() {
    return fakeVolumeFiles(() => this.mount.tree);
  }

  /**
   * The agent looks and acts once. It does nothing if the machine is off, or if the agent is
   * stopped or paused.
   */
  async act(interposed: (ports: NodePorts) => NodePorts): Promise<void> {
    const { host } = this.machine;
    if (!host.up || !this.agentActive || host.clock.now() < this.#restsUntilMs) return;
    const { role, files, mount } = this.storeOf(this.role);
    this.actions ??= await openAutomation({
      local: this.local,
      clock: host.clock,
      isDiskStalled: () => false,
      say: (line) => void this.log.push(line),
    });
    const { actions } = this;
    // Its calls are synchronous, and stay inside the agent.
    const ports = {
      ...interposed({ ...this.#ports, actions, role, mount, volume: files }),
      actions,
    };
    this.#tasks ??= await this.#startTasks(actions);
    try {
      const done = await tick(ports, localStore(ports.local), this.#attempts);
      // No other cause makes a look fail here.
      if (done.view === null) throw new Error(done.error);
      this.#tick = done;
      this.#failures = isFailure(done) ? this.#failures + 1 : 0;
      this.#restsUntilMs = host.clock.now() + pauseAfter(done, this.#failures);
      await this.#tasks.look(done.view);
    } catch {
      // The agent died during its look. systemd restarts it.
      this.endAgent();
    }
    await this.#synchronise();
    await this.installation.follow(this.local, this.mount.tree, this.#releases);
  }

  #startTasks(actions: Automation): Promise<Tasks> {
    const { machine, local, glusterd, brick, storageTls, installation, log } = this;
    const inodes = { freeInodes: 1, totalInodes: 1 };
    return startTasks(
      simulatedTaskPorts({
        log,
        machine: {
          ...machine,
          ...this.storeOf(this.role),
          ...this.#taskPortsAt(machine.ip),
          ...{ actions, local, glusterd, brick, storageTls },
          clock: machine.host.clock,
          served: this.served,
          listening: async () => this.foreignPorts,
          routes: async () => this.routes,
          memoryBytes: () => this.memoryBytes,
          brickState: async () => this.#brick(),
          tryImage: (service) => this.tryImage(service),
          brickSeed: this.brickSeed,
          shared: this.#shared,
          status: () => this.status(),
          release: () => installation.present.release,
          installationOf: async () => installation.state,
          diskFacts: async () => [{ ...this.#disk, ...inodes }],
        },
      }),
    );
  }

  readonly tryImage: TaskPorts['tryImage'] = async (service) =>
    this.machine.containers.damagedImages.has(this.installation.present.images[service])
      ? `${service}: not found`
      : null;

  get #disk() {
    return { path: paths.state, freeBytes: this.freeBytes, totalBytes: 40 * 2 ** 30 };
  }

  /** What its agent tells the others with its heartbeats. */
  get peerReport(): PeerReport & Pick<NodeStatus, 'cluster'> {
    return {
      cluster: this.#tick?.view.memory.cluster ?? null,
      serves: this.#published,
      pause: this.actions?.pause() ?? null,
      hasSeenKrill: this.#shared.hasSeenKrill,
    };
  }

  async askControl(url: string) {
    const { host } = this.machine;
    if (!host.up || !this.agentActive || !this.actions || !this.#tasks)
      throw new Error('no connection');
    const [path = '', query] = url.split('?');
    const readmit = (node: Ip) => void this.log.push(`readmitting ${node}`);
    const route = controlRoutes(this.actions, this.#tasks.collectEvents, host.clock, readmit)[path];
    const { status = 404, body } = (await route?.(null, new URLSearchParams(query))) ?? {};
    return { status, body: JSON.stringify(body) };
  }

  get role(): Role {
    return this.local.directories.has(paths.mirror) ? 'mirror' : 'member';
  }

  storeOf(role: Role): Store {
    if (role === 'member') return { role, files: this.files, mount: this.mount };
    const files = fakeVolumeFiles(() => this.mirrorTree);
    return { role, files, mount: mirrorMount(() => this.role === 'mirror') };
  }

  async becomeMirror(): Promise<void> {
    if (this.role === 'member') this.mirrorTree = new VolumeTree();
    await this.local.directory(paths.mirror, rootOnly);
  }

  #newAttempts(): Attempts {
    return newAttempts(() => this.machine.host.clock.now());
  }

  #newMembershipWatch(): MembershipWatch {
    return membershipWatch({
      membership: this.#agents.membership,
      pool: this.machine.pool,
      monotonicMs: () => this.machine.host.clock.now(),
      isOutdated: () => this.#shared.peers.isOutdated,
    });
  }

  /** With a damaged record, the agent keeps what it has last read. */
  async recall(): Promise<Partial<Memory>> {
    return localStore(this.local)
      .recall()
      .catch(() => this.#tick?.view.memory ?? {});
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
    this.#pools.endBrick({ host: hostName(ip), path: paths.brick }, { lost: true });
    this.#pools.forget(ip);
    this.endAgent();
    this.#published = null;
    this.#isComplete = false;
    await this.storageTls.close();
    this.agentActive = true;
  }

  async offerTrust({ trust, seal }: TrustOffer, caller: Ip): Promise<NodeFacts> {
    const query = new URLSearchParams({ trust: JSON.stringify(trust), ...(seal && { seal }) });
    await takeTrust(query, caller, this.#ports);
    return this.facts();
  }

  /** The agent's answer to a master that knows this server's pool. */
  async recruit(pool: PoolRecord | undefined): Promise<NodeFacts> {
    const { local, glusterd, machine } = this;
    const ports = { local, glusterd, pool: machine.pool, addresses: () => [machine.ip] };
    await rejoinPool(JSON.stringify(pool) ?? null, ports);
    return this.facts();
  }

  /** Only the files of the agent remain. */
  endAgent(): void {
    this.#tick = null;
    this.#tasks = null;
    this.actions = null;
    this.#shared = newShared();
    this.#attempts = this.#newAttempts();
    this.#membership = this.#newMembershipWatch();
    this.#failures = 0;
  }

  get action(): Tick['action'] | null {
    return this.#tick?.action ?? null;
  }

  async facts(): Promise<NodeFacts> {
    // The agent does this when it starts.
    if (this.agentActive && !this.local.directories.has(paths.storageTls))
      await this.storageTls.prepare();
    const { ip, host } = this.machine;
    return nodeFacts({
      ports: this.#ports,
      release: this.installation.present.release,
      listening: async () => this.foreignPorts,
      machine: async () => ({
        hostname: `host-${ip}`,
        addresses: [ip],
        clockMs: host.clock.now(),
        brick: this.#brick(),
        disks: [this.#disk],
        routes: this.routes,
        memoryBytes: this.memoryBytes,
        named: await this.names.named(),
      }),
    });
  }

  async status(): Promise<NodeStatus | null> {
    // The agent may die during the request.
    const [last, tasks] = [this.#tick, this.#tasks];
    if (last === null || tasks === null) return null;
    const containers = await this.containers().catch(() => null);
    const { mounted, answering } = await this.storeOf(this.role).mount.state();
    const status = nodeStatus({
      release: this.installation.present.release,
      view: { ...last.view, containers },
      ...tasks.sources(),
      brick: await this.brick.report(),
      copies: mounted && answering ? await this.mount.copies() : undefined,
      content: this.#content(containers ?? []),
      krillAnswers: (containers ?? []).some(({ name }) => name === 'krill'),
      krillRefusal: null,
      held: this.#held,
      doing: describeTick(last),
    });
    tasks.learn(status);
    const installation = this.installation.state;
    return { ...status, ...nodeListAge(last.view, this.machine.host.clock.now()), installation };
  }

  async containers(): Promise<readonly ContainerState[]> {
    const { containers } = this.machine;
    return [...(await containers.list()), ...(await containers.singletons())];
  }

  /** What a client on this machine would get from the serving stack. */
  #content(containers: readonly ContainerState[]): ServedContent {
    const { settings, serving } = this.#tick?.view.memory ?? {};
    if (!settings || !serving) {
      return { ...nothing, httpProblem: 'nothing is served yet', rsyncProblem: null };
    }
    const runs = (part: string): boolean => containers.some(({ name }) => name === part);
    const nginx = runs('nginx') ? null : 'NGINX: connection refused';
    if (settings.krill.mode === 'third-party') {
      return { ...nothing, httpProblem: nginx, rsyncProblem: null };
    }
    const found = this.#published ? null : 'NGINX: HTTP status 404 for the notification';
    const rsyncProblem = runs('rsyncd') ? null : 'rsyncd: connection refused';
    return { ...nothing, ...this.#published, httpProblem: nginx ?? found, rsyncProblem };
  }

  /**
   * Simulates krillsync. It copies the publication from the volume to the local disk, where it
   * stays. It holds a large removal until that is accepted.
   */
  async #synchronise(): Promise<void> {
    const source = `${onVolume.krillData}/repo/rrdp/notification.xml`;
    const running = await this.machine.containers.list();
    if (!running.some(({ name }) => name === 'krillsync')) return;
    const notification =
      this.role === 'mirror' ? { content: this.origin } : this.mount.tree?.files.get(source);
    if (notification === undefined) return;
    const offered = sessionAndSerial(notification.content);
    const accepted = this.mount.tree?.json<HeldUpdate>(onVolume.accepted)?.serial ?? 0;
    if (offered?.serial === this.#krill.removal?.serial && offered && accepted < offered.serial) {
      const since = new Date(this.machine.host.clock.now()).toISOString();
      this.#held ??= { ...offered, of: 100, removed: 90, points: [], since };
    } else [this.#published, this.#held] = [offered, null];
  }

  #brick(): NodeFacts['brick'] {
    const { ip, host } = this.machine;
    const volume = this.#pools.poolOf(ip).volumes.get(volumeName);
    const brick = volume?.bricks.find((each) => each.host === hostName(host.ip));
    if (volume === undefined || volume.status === 'created' || brick === undefined) return 'absent';
    return volume.ended.get(formatBrick(brick)) ?? 'used';
  }

  /**
   * Whether a bind mount can use this path: on the mounted volume, in the package, or on the local
   * disk.
   */
  #exists(path: string): boolean {
    if (path.startsWith(`${paths.volume}/`)) {
      return this.mount.tree?.directories.has(path.slice(paths.volume.length + 1)) ?? false;
    }
    // The agent creates these directories when it starts.
    if (path.startsWith(`${paths.run}/`)) return true;
    return (
      path.startsWith('/opt/krillmanager/') || path === paths.authorities || this.local.exists(path)
    );
  }
}
