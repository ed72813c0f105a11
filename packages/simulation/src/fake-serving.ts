import type { ServedContent } from '@krillmanager/agent/logic';
import type { HeldUpdate, Role } from '@krillmanager/core';
import {
  type ContainerState,
  onVolume,
  type RepositoryVersion,
  sessionAndSerial,
} from '@krillmanager/core';
import type { LocalState, ServedFiles } from '@krillmanager/host';
import type { FakeMachine } from '@krillmanager/testkit/fakes/fake-cluster';
import type { FakeKrill } from './fake-krill.ts';
import type { FakeMount } from './fake-mount.ts';

interface Server {
  readonly machine: FakeMachine;
  readonly mount: FakeMount;
  readonly role: Role;
  readonly origin: string;
}

const nothing = { session: null, serial: null, certificateProblem: null } as const;

/** The krillsync, NGINX and rsyncd of one simulated server. */
export class FakeServing {
  published: RepositoryVersion | null = null;
  held: HeldUpdate | null = null;
  readonly #krill: Pick<FakeKrill, 'removal'>;
  readonly #node: Server;

  constructor(node: Server, krill: Pick<FakeKrill, 'removal'>) {
    this.#node = node;
    this.#krill = krill;
  }

  /** What its krillsync has written. */
  get files(): ServedFiles {
    return {
      rrdp: async () => this.published,
      rsync: async () => this.published,
      lacksTree: async () => false,
      held: async () => this.held,
      health: async () => ({}),
    };
  }

  /** What a client on this machine would get from the serving stack. */
  content(containers: readonly ContainerState[], localState: Partial<LocalState>): ServedContent {
    const { settings, serving } = localState;
    if (!settings || !serving) {
      return { ...nothing, httpProblem: 'nothing is served yet', rsyncProblem: null };
    }
    const runs = (part: string): boolean => containers.some(({ name }) => name === part);
    const nginx = runs('nginx') ? null : 'NGINX: connection refused';
    if (settings.krill.mode === 'third-party') {
      return { ...nothing, httpProblem: nginx, rsyncProblem: null };
    }
    const found = this.published ? null : 'NGINX: HTTP status 404 for the notification';
    const rsyncProblem = runs('rsyncd') ? null : 'rsyncd: connection refused';
    return { ...nothing, ...this.published, httpProblem: nginx ?? found, rsyncProblem };
  }

  /**
   * Simulates krillsync. It copies the publication from the volume to the local disk, where it
   * stays. It holds a large removal until that is accepted.
   */
  async synchronise(): Promise<void> {
    const { machine, mount, role, origin } = this.#node;
    const source = `${onVolume.krillData}/repo/rrdp/notification.xml`;
    const running = await machine.containers.list();
    if (!running.some(({ name }) => name === 'krillsync')) return;
    const notification = role === 'mirror' ? { content: origin } : mount.tree?.files.get(source);
    if (notification === undefined) return;
    const offered = sessionAndSerial(notification.content);
    const accepted = mount.tree?.json<HeldUpdate>(onVolume.accepted)?.serial ?? 0;
    if (offered?.serial === this.#krill.removal?.serial && offered && accepted < offered.serial) {
      const since = new Date(machine.host.clock.now()).toISOString();
      this.held ??= { ...offered, of: 100, removed: 90, points: [], since };
    } else [this.published, this.held] = [offered, null];
  }
}
