import type { NodePorts, TaskPorts } from '@krillmanager/agent/logic';
import type { Role } from '@krillmanager/core';
import {
  type Agents,
  type ContainerState,
  type Glusterd,
  type Ip,
  type NodeFacts,
  type PeerQueries,
  paths,
  rootOnly,
  Secret,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import type { Store } from '@krillmanager/machine/store';
import { mirrorMount } from '@krillmanager/machine/store';
import { storageTls } from '@krillmanager/storage/glusterd/storage-tls';
import type { FakeCluster, FakeMachine } from '@krillmanager/testkit/fakes/fake-cluster';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import type { PoolWorld } from '@krillmanager/testkit/fakes/pool-world';
import { FakeBrick } from './fake-brick.ts';
import { fakeGlusterd } from './fake-glusterd.ts';
import { FakeHostNames } from './fake-host-names.ts';
import { FakeInstallation, type FakeRelease } from './fake-installation.ts';
import type { FakeKrill } from './fake-krill.ts';
import { FakeMount, type VolumeTrees } from './fake-mount.ts';
import { FakeServing } from './fake-serving.ts';
import { fakeVolumeFiles, VolumeTree } from './volume-tree.ts';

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
  ) => Pick<TaskPorts, 'units' | 'certificates' | 'volumeLock' | 'agents' | 'peers' | 'jobs'>;
}

/** A server with our package: its disk and its fake daemons. Tests change its fields. */
export class SimulatedServer {
  readonly machine: FakeMachine;
  readonly mount: FakeMount;
  readonly glusterd: Glusterd;
  readonly ownBrick: FakeBrick;
  readonly brick: NodePorts['brick'];
  readonly serving: FakeServing;
  readonly local = new FakeHostFiles();
  readonly names = new FakeHostNames();
  /** Whether systemd runs the agent. */
  agentActive = false;
  /** Agents with different ones refuse each other's certificates. */
  tlsCa = 'first';
  /** Whether NGINX goes on with its former files when it is to load new ones. */
  refusesFiles = false;
  addresses: readonly Ip[];
  /** The ports of other programs. */
  foreignPorts: readonly number[] = [];
  /** The remotes that this server's rclone.conf does not encrypt. */
  cleartextRemotes: readonly string[] = [];
  routes: NonNullable<NodeFacts['routes']> = [];
  pathProblems: NonNullable<NodeFacts['pathProblems']> = [];
  /** The free space for releases, if they have a disk of their own. */
  releasesFreeBytes: number | null = null;
  memoryBytes = 8 * 2 ** 30;
  freeBytes = 20 * 2 ** 30;
  readonly installation: FakeInstallation;
  protected readonly pools: PoolWorld;
  /** The agent's log. A warning begins with "!". */
  readonly log: string[] = [];
  /** On a mirror: its directory, and the notification of its origin. */
  mirrorTree = new VolumeTree();
  origin = '<notification session_id="8a9c2a2e-6a3c-4a11-9a53-2b9b6a4b8f11" serial="7">';
  #keys = 0;

  constructor(machine: FakeMachine, surroundings: Surroundings) {
    const { cluster, trees, krill, release } = surroundings;
    const { host, ip } = machine;
    this.machine = machine;
    this.addresses = [ip];
    this.local.now = () => host.clock.now();
    this.installation = new FakeInstallation(release);
    this.pools = cluster.pools;
    this.glusterd = fakeGlusterd(machine, cluster.pools);
    this.ownBrick = new FakeBrick(ip, cluster.pools, trees);
    this.brick = this.ownBrick.port;
    this.serving = new FakeServing(this, krill);
    this.mount = new FakeMount(host, cluster.pools, trees);
    host.names = this.names;
    host.tls.files = this.local;
    // As `install` leaves it.
    host.tls.isOn = true;
    host.directories = { has: (path) => this.#exists(path) };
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

  get files() {
    return fakeVolumeFiles(() => this.mount.tree);
  }

  readonly tryImage: TaskPorts['tryImage'] = async (service) =>
    this.machine.containers.damagedImages.has(this.installation.present.images[service])
      ? `${service}: not found`
      : null;

  readonly cleartextOf: TaskPorts['offSite']['cleartextOf'] = async (remote) =>
    this.cleartextRemotes.includes(remote)
      ? { why: 'it is simulated', store: 'store', freeName: 'vault' }
      : null;

  get disk() {
    return { path: paths.state, freeBytes: this.freeBytes, totalBytes: 40 * 2 ** 30 };
  }

  get disks() {
    const { disk, releasesFreeBytes: freeBytes } = this;
    return freeBytes === null ? [disk] : [disk, { ...disk, path: paths.releases, freeBytes }];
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

  /** As after a purge and a new installation of GlusterFS's packages. */
  async purgeGluster(): Promise<void> {
    await this.mount.unmount();
    this.ownBrick.orphan();
    this.machine.host.tls.isOn = false;
  }

  /** Without a firewall. */
  readonly admitNodes = (nodes: readonly Ip[]) => localStore(this.local).enrol(nodes);

  async containers(): Promise<readonly ContainerState[]> {
    const { containers } = this.machine;
    return [...(await containers.list()), ...(await containers.singletons())];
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
      path.startsWith('/opt/krillmanager/') || path === paths.systemCas || this.local.exists(path)
    );
  }
}
