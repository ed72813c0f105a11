import type { LabHost } from '@krillmanager/testkit/lab';
import type { Random } from '@krillmanager/testkit/random';
import type { Cluster } from '../../harness/cluster.ts';
import type { History } from '../history.ts';
import { firstManager, type Layout, type Targets, withBrick } from '../layout.ts';

export interface Scene {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly history: History;
  /** All hosts but an absent one. A fault strikes the first ones. */
  readonly hosts: readonly [LabHost, ...LabHost[]];
  readonly layout: Layout;
  /** The host that ran Krill before the faults. */
  readonly krill: LabHost;
  /** Says that a host stands still, or goes on. */
  readonly frozen: (host: LabHost, is: boolean) => void;
  /** Makes a few changes, and waits until all validators have them. For a fault that is alone. */
  readonly change: () => Promise<void>;
  /** Starts an operator's command. It may fail, because other faults strike meanwhile. */
  readonly command: (host: LabHost, line: string) => Promise<boolean>;
}

/** `leader` leads the Swarm, unless that is `krill`. Then it is just another host. */
export type Roles = Readonly<Record<'krill' | 'leader' | 'other', LabHost>>;

type Repair = () => Promise<unknown>;

export interface DrillFault {
  readonly name: string;
  /** How many hosts it strikes; one if absent. */
  readonly strikes?: number | 'all';
  /** The least size of the cluster; one if absent. */
  readonly needs?: number;
  /** Any host if absent. */
  readonly targets?: Targets;
  /** It strikes this host, even if that is absent. */
  readonly host?: LabHost;
  /** Beside an arbiter, it needs a `restore`. */
  readonly needsThreeCopies?: true;
  /** The hosts that it strikes need not serve meanwhile. */
  readonly endsServing?: true;
  /** It leaves its hosts without a shell, so it strikes after another fault. */
  readonly isLast?: true;
  /** These two never meet: after a boot on a full disk, the overlay of a lab's host is read-only. */
  readonly does?: 'fill' | 'boot';
  /** It destroys data of one copy. Two of these at once would leave no majority. */
  readonly destroys?: true;
  /** No other fault strikes and the writer rests, because it changes Krill's CAs itself. */
  readonly isAlone?: true;
  /** It strikes these hosts for minutes, and meets no other fault. Changes are timed meanwhile. */
  readonly lastsAt?: readonly (keyof Roles)[];
  /** If that is not the usual time. */
  readonly lastsMinutes?: number;
  /** It strikes when the faults before it have just ended, and have not healed yet. */
  readonly isSequel?: true;
  /** The host that it strikes need not pass on or serve these changes. */
  readonly sparesHost?: true;
  /** A mirror then needs a command that only its own `status` names. */
  readonly stopsMirrors?: true;
  /** How long the cluster may take to become healthy, if that is longer than after other faults. */
  readonly takesMinutes?: number;
  /** How often it is in a deck of faults; once if absent. */
  readonly weight?: number;
  /** What is left of it, if `status` cannot see that, or not at once. */
  readonly remains?: (cluster: Cluster, layout: Layout) => Promise<readonly string[]>;
  /** @returns what an operator does to end it. Nothing, if the cluster has to repair it */
  readonly strike: (scene: Scene) => Promise<Repair | undefined>;
}

/** Another fault may have ended the process, or a boot may have undone the change. */
export const run = async ({ cluster }: Scene, host: LabHost, script: string): Promise<undefined> =>
  void (await cluster.lab.tryExec(host, ['sh', '-c', script]));

const power = (name: string, strikes: number | 'all', more: Partial<DrillFault>): DrillFault => ({
  name,
  strikes,
  endsServing: true,
  isLast: true,
  does: 'boot',
  ...more,
  strike: async ({ cluster: { lab }, hosts, layout }) => {
    const struck = strikes === 'all' ? hosts : hosts.slice(0, strikes);
    await lab.kill(...struck);
    // `up` waits for the daemons of every host, and another fault may have frozen one.
    if (strikes === 'all' && !layout.absent) return () => lab.up(hosts.length);
    return async () => {
      for (const host of struck) await lab.boot(host);
    };
  },
});

const daemons = {
  agent: '--full "^[^ ]*krillmanager agent$"',
  dockerd: '--exact dockerd',
  containerd: '--exact containerd',
  glusterd: '--exact glusterd',
  brick: '--exact glusterfsd',
  'volume-client': '--full "[p]rocess-name fuse"',
  'self-heal': '--full "[p]rocess-name glustershd"',
  krill: '--exact krill',
  supervisor: '--oldest --full "^[^ ]*krillmanager krill-supervisor"',
  krillsync: '--oldest --full "^[^ ]*(krillmanager )?krillsync "',
  nginx: '--exact nginx',
  rsyncd: '--exact rsync',
};

/** A dockerd that starts ends all containers. */
const servers = { kill: ['dockerd', 'nginx', 'rsyncd'], freeze: ['nginx', 'rsyncd'] };

const signalled = (what: 'kill' | 'freeze', [daemon, pattern]: [string, string]): DrillFault => ({
  name: `${what}-${daemon}`,
  ...(servers[what].includes(daemon) && { endsServing: true }),
  ...(['brick', 'self-heal'].includes(daemon) && { targets: withBrick }),
  strike: async (scene) => {
    const host = ['krill', 'supervisor'].includes(daemon) ? scene.krill : scene.hosts[0];
    const { stdout } = await scene.cluster.lab.tryExec(host, ['sh', '-c', `pgrep ${pattern}`]);
    const pids = stdout.replaceAll('\n', ' ');
    await run(scene, host, `kill -${what === 'kill' ? 'KILL' : 'STOP'} ${pids}`);
    return what === 'kill' ? undefined : () => run(scene, host, `kill -CONT ${pids}`);
  },
});

/** Takes all room, and also what becomes free later. */
const fill = `systemd-run --quiet --unit=fill sh -c 'while :; do
  for size in 1G 16M 256K 4K; do
    while fallocate -o $(stat -c %s /srv/filler || echo 0) -l $size /srv/filler; do :; done
  done 2>/dev/null; sleep 0.2; done'`;

const fullDisk = (name: string, strikes: 1 | 'all', needs: number): DrillFault => ({
  name,
  strikes,
  needs,
  does: 'fill',
  strike: async (scene) => {
    const hosts = strikes === 'all' ? scene.hosts : [scene.hosts[0]];
    await Promise.all(hosts.map((host) => run(scene, host, fill)));
    return () =>
      Promise.all(hosts.map((host) => run(scene, host, 'systemctl stop fill; rm /srv/filler')));
  },
});

export const faults: readonly DrillFault[] = [
  power('power-one', 1, { needs: 3, weight: 2 }),
  power('power-two', 2, { needs: 3 }),
  power('power-all', 'all', { weight: 8 }),
  {
    name: 'cable',
    endsServing: true,
    weight: 2,
    strike: async ({ cluster: { lab }, hosts: [host] }) => {
      await lab.cut(host);
      return () => lab.join(host);
    },
  },
  {
    // Two nodes do not see each other, and the others see both.
    name: 'partition',
    strikes: 2,
    needs: 3,
    weight: 2,
    strike: async (scene) => {
      const [host, other = host] = scene.hosts;
      const ip = scene.cluster.ip(other);
      const rules = (verb: string) =>
        `iptables -${verb} INPUT -s ${ip} -j DROP; iptables -${verb} OUTPUT -d ${ip} -j DROP`;
      await run(scene, host, rules('I'));
      return () => run(scene, host, rules('D'));
    },
  },
  {
    // As a paused virtual machine. Without the cut, its kernel would keep its connections.
    name: 'freeze-host',
    endsServing: true,
    isLast: true,
    strike: async ({ cluster: { lab }, hosts: [host], frozen }) => {
      await lab.cut(host);
      frozen(host, true);
      await lab.freeze(host);
      return async () => {
        await lab.join(host);
        await lab.thaw(host);
        frozen(host, false);
      };
    },
  },
  ...Object.entries(daemons).flatMap((each) => [
    signalled('kill', each),
    signalled('freeze', each),
  ]),
  {
    // A copy falls behind while no self-heal daemon runs. A glusterd that reconnects would start them.
    name: 'no-self-heal',
    targets: withBrick,
    needs: 3,
    strike: async (scene) => {
      const [host] = scene.hosts;
      for (const each of scene.hosts) await run(scene, each, `pkill -KILL ${daemons['self-heal']}`);
      await run(scene, host, `pkill -STOP ${daemons.brick}; sleep 10`);
      return () => run(scene, host, `pkill -CONT ${daemons.brick}`);
    },
  },
  fullDisk('full-disk', 1, 3),
  fullDisk('full-disks', 'all', 1),
  {
    name: 'starved',
    isLast: true,
    strike: async ({ cluster: { lab }, hosts: [host] }) => {
      await lab.starve(host, 5);
      return () => lab.starve(host, 100);
    },
  },
  {
    name: 'delay',
    strike: async ({ cluster: { lab }, hosts: [host], random }) => {
      await lab.delay(host, random.pick([20, 80, 200]));
      return () => lab.delay(host, 0);
    },
  },
  {
    name: 'loss',
    strike: async ({ cluster: { lab }, hosts: [host] }) => {
      await lab.loss(host, 2);
      return () => lab.loss(host, 0);
    },
  },
  {
    name: 'swarm-drained',
    needs: 3,
    strike: (scene) => {
      const spare = scene.hosts.filter((host) => host !== scene.krill);
      const script = spare.map((host) => `docker node update --availability drain ${host}`);
      return run(scene, firstManager(scene.hosts.toSorted(), scene.layout), script.join('; '));
    },
    remains: async ({ lab }, { managers: [manager = 'h1'] }) => {
      const { stdout } = await lab.tryExec(manager, ['docker', 'node', 'ls']);
      return stdout.includes('Drain') ? ['a node is drained in Docker'] : [];
    },
  },
];
