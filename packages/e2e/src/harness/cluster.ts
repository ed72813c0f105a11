import { execFileSync } from 'node:child_process';
import { chmodSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type ClusterFault, type IpFamily, krillLabel, minuteMs } from '@krillmanager/core';
import { Lab, type LabHost, type LabPlace } from '@krillmanager/testkit/lab';
import {
  type RelyingPartyName,
  type Repository,
  type Transport,
  type Validation,
  validate,
} from '@krillmanager/testkit/relying-party';
import { runProgram } from '@krillmanager/testkit/run-program';
import { eventually } from '@krillmanager/testkit/until';
import { withJoinSecret, writeJoinSecret } from './join-secret.ts';
import { smallTestbed } from './small-testbed.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const names = ['krill.lab', 'rrdp.lab', 'rsync.lab'];
const rsyncFollowsMs = 90_000;
const quickstartTimeoutMs = 30 * 60_000;

/** The promised fields of `krillmanager status --json`. */
export interface StatusJson {
  readonly ok: boolean;
  readonly copiesWhole: boolean;
  readonly cluster: { readonly id: string; readonly epoch: number };
  readonly nodes: readonly {
    readonly ip: string;
    readonly role: 'master' | 'slave';
    readonly online: boolean;
    readonly storage: string;
    readonly swarm: string;
    readonly session: string | null;
    readonly serial: number | null;
    readonly release: string;
    readonly problems: readonly string[];
    readonly notes: readonly string[];
  }[];
  readonly problems: readonly string[];
  readonly faults?: readonly ClusterFault[];
  readonly services: readonly { name: string; running: number; desired: number }[];
  readonly krill: { readonly node: string | null };
  readonly uris: Readonly<Record<'ui' | 'api' | 'rrdp' | 'rsync', string | null>>;
}

/** The present problems, short enough for one line of a test report. */
const complaintsOf = ({ nodes, problems: all, services, krill }: StatusJson): string =>
  [
    ...all,
    ...nodes.map(({ ip, serial, problems }) => `${ip} (${serial}): ${problems.join(', ')}`),
    ...services.map(({ name, running, desired }) => `${name} ${running}/${desired}`),
    `Krill on ${krill.node}`,
  ].join('; ');

/** The wizard does not ask about BGP, and no Krill of a test may ask the Internet for a dump. */
export const initWithoutBgp = ['env', 'KRILLMANAGER_KRILL_BGP=false', 'krillmanager', 'init'];

/** It also asks if there is a configuration. */
export const wizardWithoutBgp = [...initWithoutBgp, '--wizard'];

/** The archive that scripts/build has made of this checkout. */
export const ownRelease = (): string => globSync(`${root}dist/krillmanager-*.tar.gz`)[0] ?? '';

/** Makes the Debian package of that archive. */
export function ownPackage(): string {
  const made = execFileSync(`${root}scripts/package`, { encoding: 'utf8' }).split('\n');
  return `${root}${made.find((file) => file.startsWith('dist/krillmanager_'))}`;
}

/** A cluster in its own lab, formed by scripts/quickstart. */
export class Cluster {
  readonly lab: Lab;
  readonly #place: LabPlace;
  readonly #prefix: string;

  /** `family`: the address family of the nodes in the cluster. */
  constructor(place: LabPlace, family: IpFamily = 'ipv4') {
    this.#place = place;
    this.#prefix = family === 'ipv4' ? `${place.net}.` : place.net6;
    this.lab = new Lab(place);
  }

  async quickstart(nodes = 3): Promise<string> {
    const { dir, net, net6 } = this.#place;
    const finished = await runProgram(`${root}scripts/quickstart`, ['--nodes', String(nodes)], {
      env: { ...process.env, LAB_DIR: dir, LAB_NET: net, LAB_NET6: net6 },
      timeoutMs: quickstartTimeoutMs,
    });
    if (finished.code !== 0)
      throw new Error(`quickstart: ${finished.code}\n${finished.stderr}\n${finished.stdout}`);
    for (let at = 1; at <= nodes; at += 1) await this.lab.sh(`h${at}`, writeJoinSecret);
    return finished.stdout;
  }

  /** Starts hosts with our package and a master's configuration. The caller runs "init". */
  async prepare(hosts: readonly LabHost[], configuration: string): Promise<void> {
    await this.lab.down();
    await this.lab.up(hosts.length);
    const [master = 'h1', ...slaves] = hosts;
    await Promise.all(slaves.map((host) => this.prepareSlave(host)));
    await this.install(master);
    const file =
      'mkdir -p /etc/krillmanager; cat > /etc/krillmanager/krillmanager.yaml; sync -f /etc';
    await this.lab.sh(master, file, { stdin: configuration });
    for (const host of hosts) await this.lab.sh(host, 'open-cluster-ports');
  }

  /** New hosts become a healthy cluster, which validators can use. */
  async form(
    hosts: readonly LabHost[],
    configuration: string = smallTestbed.configuration,
  ): Promise<StatusJson> {
    await this.prepare(hosts, configuration);
    await this.initWith(hosts.slice(1));
    const status = await this.awaitHealthy('h1', 5 * minuteMs);
    await this.trust('h1');
    return status;
  }

  ip(host: LabHost): string {
    return `${this.#prefix}${host.slice(1)}`;
  }

  /** The result of `probe`, while the public names resolve to these addresses. */
  async probe(host: LabHost, addresses: readonly string[]) {
    const script = `printf '%s rrdp.lab rsync.lab\\n' ${addresses.join(' ')} >/tmp/hosts
      unshare --mount sh -c 'mount --bind /tmp/hosts /etc/hosts; krillmanager probe --json'`;
    return JSON.parse(await this.lab.sh(host, script));
  }

  /** This machine's own address in the hosts' network. */
  get outside(): string {
    return `${this.#place.net}.254`;
  }

  hostOf(ip: string): LabHost {
    return `h${Number(ip.slice(this.#prefix.length))}`;
  }

  /** The status as the given host sees it. The output is read whatever the exit code is. */
  async status(host: LabHost): Promise<StatusJson> {
    const { stdout, stderr } = await this.lab.tryExec(host, ['krillmanager', 'status', '--json']);
    const output = stdout === '' ? {} : (JSON.parse(stdout) as Partial<StatusJson>);
    // Without a status, the output contains the reason.
    if (output.nodes === undefined) throw new Error(`status on ${host}: ${stdout}${stderr}`);
    return output as StatusJson;
  }

  /**
   * Resolves once the host reports no problem. Otherwise it fails with the problems and the hanging
   * processes.
   */
  async awaitHealthy(host: LabHost = 'h1', timeoutMs = 180_000): Promise<StatusJson> {
    const isHealthy = ({ ok }: StatusJson): boolean => ok;
    try {
      return await eventually(() => this.status(host), isHealthy, timeoutMs, complaintsOf);
    } catch (error) {
      throw new Error(`${(error as Error).message}; hangs: ${await this.#hanging()}`);
    }
  }

  /** Waits until the cluster is healthy. */
  readonly krillHost = async (): Promise<LabHost> =>
    this.hostOf((await this.awaitHealthy()).krill.node ?? '');

  /**
   * Moves Krill to any other host, unless it runs there. Swarm needs a node with Krill's label, and
   * no agent gives that to a node that has none.
   */
  async moveKrillOff(...hosts: readonly LabHost[]): Promise<void> {
    if (!hosts.includes(await this.krillHost())) return;
    const changeLabels = (option: string) =>
      this.lab.sh('h1', hosts.map((host) => `docker node update ${option} ${host}`).join(' && '));
    await changeLabels(`--label-rm ${krillLabel}`);
    const hasMoved = ({ krill: { node } }: StatusJson): boolean =>
      node !== null && !hosts.includes(this.hostOf(node));
    await eventually(() => this.status('h1'), hasMoved, 5 * minuteMs);
    await changeLabels(`--label-add ${krillLabel}=ok`);
    await this.awaitHealthy();
  }

  /** Resolves once the cluster is healthy, and no brick lacks anything. */
  awaitWhole(): Promise<StatusJson> {
    const isWhole = ({ ok, copiesWhole }: StatusJson): boolean => ok && copiesWhole;
    return eventually(() => this.status('h1'), isWhole, 5 * minuteMs);
  }

  async hasArbiter(): Promise<boolean> {
    return (await this.lab.sh('h1', 'gluster --xml volume info')).includes('<arbiterCount>1<');
  }

  /** Processes that hang in the kernel, with the function in which each waits. */
  async #hanging(): Promise<string> {
    const { hosts } = await this.lab.status();
    const script = 'ps -eo stat=,pid=,etimes=,wchan:24=,args= | grep "^[DZ]" | cut -c 1-120';
    const found = hosts.map(async ({ name }) => {
      const { stdout } = await this.lab.tryExec(name, ['sh', '-c', script], { timeoutMs: 10_000 });
      return stdout
        .split('\n')
        .filter((line) => line !== '')
        .map((line) => `${name} ${line}`);
    });
    return (await Promise.all(found)).flat().join('; ') || 'nothing';
  }

  krillc(host: LabHost, ...argv: readonly string[]): Promise<string> {
    return this.lab.exec(host, ['krillc', ...argv]);
  }

  /** What the Krill on this host has read at its start. */
  krillConf(host: LabHost): Promise<string> {
    const container = `$(docker ps -q --filter 'name=krillmanager-krill[.]')`;
    return this.lab.sh(host, `docker exec ${container} cat /tmp/krill.conf`);
  }

  adminToken(): Promise<string> {
    const file = '/var/lib/krillmanager/volume/krill/guard/admin-token';
    return this.lab.sh('h1', `printf %s "$(cat ${file})"`);
  }

  init(...options: readonly string[]): Promise<string> {
    return this.initWith(['h2', 'h3'], ...options);
  }

  initWith(slaves: readonly LabHost[], ...options: readonly string[]): Promise<string> {
    return this.lab.exec('h1', this.initArgv(slaves, options), { timeoutMs: 600_000 });
  }

  initArgv(slaves: readonly LabHost[], options: readonly string[] = []): readonly string[] {
    const list = slaves.map((host) => this.ip(host)).join(',') || 'none';
    return ['krillmanager', `--slave-ips=${list}`, withJoinSecret, 'init', ...options];
  }

  /** Prepares another server with our package and its agent, as an operator would. */
  async prepareSlave(host: LabHost): Promise<void> {
    await this.install(host);
    await this.lab.exec(host, ['krillmanager', '--slave=1', withJoinSecret, 'init']);
  }

  /** The archive that hosts get. Null: that of this checkout. */
  release: string | null = null;

  async install(host: LabHost): Promise<void> {
    await this.lab.push(host, this.release ?? ownRelease(), '/root/release.tar.gz');
    await this.lab.sh(host, 'mkdir /root/release; tar -xzf /root/release.tar.gz -C /root/release');
    await this.lab.sh(host, '/root/release/*/install; rm -r /root/release*');
    await this.lab.sh(host, writeJoinSecret);
  }

  /** Copies the files that a validator must trust from a node. */
  async trust(host: LabHost, { hasTal = true } = {}): Promise<void> {
    const shared = `${this.#place.dir}/shared`;
    mkdirSync(shared, { recursive: true });
    chmodSync(this.#place.dir, 0o755);
    const serving = '/var/lib/krillmanager/serving';
    const copies = { 'tls/authority.pem': 'ca.pem', ...(hasTal && { 'ta/ta.tal': 'testbed.tal' }) };
    for (const [from, to] of Object.entries(copies)) {
      writeFileSync(`${shared}/${to}`, await this.lab.exec(host, ['cat', `${serving}/${from}`]));
    }
  }

  /** The authority of NGINX's certificate. */
  get authority(): string {
    return `${this.#place.dir}/shared/ca.pem`;
  }

  /** `ip`: the address to which its names resolve. */
  repositoryAt(ip: string): Repository {
    return {
      ip,
      names,
      authority: this.authority,
      tal: `${this.#place.dir}/shared/testbed.tal`,
    };
  }

  validate(host: LabHost, name: RelyingPartyName, transport: Transport): Promise<Validation> {
    return validate(name, transport, this.repositoryAt(this.ip(host)));
  }

  /** What rpki-client without a cache gets from this host over RRDP. */
  readonly vrpsOn = async (host: LabHost): Promise<readonly string[]> =>
    (await this.validate(host, 'rpki-client', 'rrdp')).vrps;

  /**
   * Resolves once the rsync tree has the serial of RRDP. The tree switches at most twice a minute.
   */
  async rsyncFollows(host: LabHost): Promise<void> {
    const script = `cd /var/lib/krillmanager/publish
      serial=$(grep -o 'serial="[0-9]*"' rrdp/notification.xml | head -1 | tr -dc 0-9)
      case $(readlink rsync/current)_ in *_serial_"$serial"_*) echo same ;; esac`;
    const isSame = (output: string): boolean => output.trim() === 'same';
    await eventually(() => this.lab.sh(host, script), isSame, rsyncFollowsMs);
  }

  /**
   * The number of files that the host has sent since a time, by transport, from its access logs.
   */
  async served(host: LabHost, since: string): Promise<Readonly<Record<Transport, number>>> {
    const nginx = await this.logged(host, 'nginx', since);
    const rsyncd = await this.logged(host, 'rsyncd', since);
    return {
      rrdp: nginx.filter((line) => /snapshot\.xml HTTP.* 200 /.test(line)).length,
      rsync: rsyncd.filter((line) => line.includes(' rsync on repo/')).length,
    };
  }

  /** The log of a service on this host since a time. */
  async logged(host: LabHost, service: string, since: string): Promise<readonly string[]> {
    const command = `krillmanager logs ${service} --json --since=${since} || true`;
    const entries = (await this.lab.sh(host, command)).split('\n').filter((text) => text !== '');
    return entries
      .map((text) => JSON.parse(text) as { readonly node: string; readonly line?: string })
      .flatMap(({ node, line }) => (node === this.ip(host) && line !== undefined ? [line] : []));
  }
}
