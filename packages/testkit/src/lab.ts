import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { type Finished, runProgram } from './run-program.ts';
import { Terminal } from './terminal.ts';

/** The place of a lab. Labs in which all three values differ can run at the same time. */
export type LabPlace = {
  /** The directory of the disks (LAB_DIR). */
  readonly dir: string;
  /** The first three octets of the hosts' addresses (LAB_NET), e.g. 10.55.0. */
  readonly net: string;
  /** An IPv6 prefix that ends in :: (LAB_NET6), e.g. fd55::. */
  readonly net6: string;
};

export type LabHost = `h${number}`;

export type LabHostStatus = {
  readonly name: LabHost;
  readonly ip: string;
  readonly ip6: string;
  readonly state: 'running' | 'off' | 'cut' | 'frozen';
  /** The machine's pid of the host's pid 1. */
  readonly pid: number | null;
  /** The path of the host's Docker socket on the machine. */
  readonly docker: string | null;
};

export type LabStatus = {
  readonly dir: string;
  readonly bridge: string;
  /** The group below which each host has its own. */
  readonly cgroup: string;
  readonly hosts: readonly LabHostStatus[];
};

export type LabExecOptions = {
  readonly stdin?: string | Uint8Array;
  /** The command in the host is killed after this time. By default 120 000 ms. */
  readonly timeoutMs?: number;
};

const checkout = fileURLToPath(new URL('../../..', import.meta.url));
const program = `${checkout}scripts/lab`;

/** The path of a file in this checkout inside a host. */
export const inLabHost = (path: string): string =>
  path.startsWith(checkout) ? `/lab/checkout/${path.slice(checkout.length)}` : path;

const commandTimeoutMs = 300_000;
const execTimeoutMs = 120_000;

/** The lab of LAB_DIR, LAB_NET and LAB_NET6, with the lab's own defaults. */
export const labPlaceFromEnvironment = (environment: NodeJS.ProcessEnv): LabPlace => ({
  dir: environment['LAB_DIR'] ?? '/var/tmp/krillmanager-lab',
  net: environment['LAB_NET'] ?? '10.55.0',
  net6: environment['LAB_NET6'] ?? 'fd55::',
});

/**
 * Controls `scripts/lab`: several real hosts on this machine. Needs root. If the command fails,
 * every method except `tryExec` rejects with the command's message.
 */
export class Lab {
  readonly place: LabPlace;
  /** The directory of the Debian that new and upgraded hosts run on (LAB_BASE). */
  base: string | undefined;
  /** The file system of new disks (LAB_FS). */
  fileSystem = process.env['LAB_FS'] ?? 'ext4';

  constructor(place: LabPlace) {
    this.place = place;
    this.guard();
  }

  /**
   * Until this process and its children have ended, nothing for the lab's networks or these
   * addresses leaves this machine, also if the lab is down.
   */
  guard(...addresses: readonly string[]): void {
    execFileSync(program, ['guard', ...addresses], { env: this.#environment(), stdio: 'pipe' });
  }

  /** Starts hosts h1 to hN, from any earlier state. */
  async up(hosts: number): Promise<void> {
    await this.#must(['up', String(hosts)]);
  }

  /** Removes everything that belongs to this lab. */
  async down(): Promise<void> {
    await this.#must(['down']);
  }

  async status(): Promise<LabStatus> {
    return JSON.parse(await this.#must(['status', '--json'])) as LabStatus;
  }

  /** Runs argv in a host, without a shell. Returns its standard output; rejects unless it exits with 0. */
  async exec(
    host: LabHost,
    argv: readonly string[],
    options: LabExecOptions = {},
  ): Promise<string> {
    const finished = await this.tryExec(host, argv, options);
    return standardOutput(`on ${host}: ${argv.join(' ')}`, finished);
  }

  /** Like exec, but returns every exit code. 125 means that the lab itself refused the command. */
  async tryExec(
    host: LabHost,
    argv: readonly string[],
    { stdin, timeoutMs = execTimeoutMs }: LabExecOptions = {},
  ): Promise<Finished> {
    return this.#run(['exec', host, '--', ...argv], timeoutMs, stdin);
  }

  /** Runs argv in a host, in a terminal. */
  terminal(host: LabHost, argv: readonly string[], columns: number): Terminal {
    const { dir, net, net6 } = this.place;
    const environment = { LAB_DIR: dir, LAB_NET: net, LAB_NET6: net6 };
    return new Terminal([program, 'exec', host, '--', ...argv], { columns }, environment);
  }

  async sh(host: LabHost, script: string, options: LabExecOptions = {}): Promise<string> {
    return this.exec(host, ['sh', '-euc', script], options);
  }

  /** Copies a file or directory of this machine into a host. */
  async push(host: LabHost, source: string, target: string): Promise<void> {
    await this.#must(['push', host, source, target]);
  }

  /** Copies a file or directory of a host to this machine. */
  async pull(host: LabHost, source: string, target: string): Promise<void> {
    await this.#must(['pull', host, source, target]);
  }

  /** Pulls the host's network cable. The host keeps running. */
  async cut(host: LabHost): Promise<void> {
    await this.#must(['cut', host]);
  }

  /** Plugs the cable in again. */
  async join(host: LabHost): Promise<void> {
    await this.#must(['join', host]);
  }

  /** A power cut of all these hosts at once. What is not on their disks is lost. */
  async kill(...hosts: readonly LabHost[]): Promise<void> {
    await this.#must(['kill', ...hosts]);
  }

  /** Starts a host that is off, with its disk and addresses. Resolves once its daemons answer. */
  async boot(host: LabHost): Promise<void> {
    await this.#must(['boot', host]);
  }

  /** Restarts a host in an orderly way. Resolves once its daemons answer again. */
  async reboot(host: LabHost): Promise<void> {
    await this.#must(['reboot', host]);
  }

  /** Shuts a host down in an orderly way, and starts it with its disk on the Debian in `base`. */
  async upgrade(host: LabHost): Promise<void> {
    // The host may end before systemctl gets its answer.
    await this.tryExec(host, ['systemctl', '--no-block', 'poweroff']);
    const isOff = async () =>
      (await this.status()).hosts.some(({ name, state }) => name === host && state === 'off');
    while (!(await isOff())) await new Promise((resolve) => setTimeout(resolve, 500));
    await this.#must(['upgrade', host]);
    await this.boot(host);
  }

  /** Freezes every process of the host. */
  async freeze(host: LabHost): Promise<void> {
    await this.#must(['freeze', host]);
  }

  async thaw(host: LabHost): Promise<void> {
    await this.#must(['thaw', host]);
  }

  /** Gives the host only this share of one core. 100 ends the limit. */
  async starve(host: LabHost, percent: number): Promise<void> {
    await this.#must(['starve', host, String(percent)]);
  }

  /** The host's disk takes only this many writes a second. 0 ends the limit. */
  async throttle(host: LabHost, writes: number): Promise<void> {
    await this.#must(['throttle', host, String(writes)]);
  }

  /** Each round trip of the host takes this much longer, also after a boot. 0 ends that. */
  async delay(host: LabHost, ms: number): Promise<void> {
    await this.#must(['delay', host, String(ms)]);
  }

  /** The host's cable loses this share of the frames in each direction. 0 ends that. */
  async loss(host: LabHost, percent: number): Promise<void> {
    await this.#must(['loss', host, String(percent)]);
  }

  /** Gives a host that is off a new, empty disk. */
  async wipe(host: LabHost): Promise<void> {
    await this.#must(['wipe', host]);
  }

  /** Cuts the power of these hosts, and saves their disks or puts the saved ones back. They stay off. */
  async copyDisks(how: 'snapshot' | 'revert', hosts: readonly LabHost[]): Promise<void> {
    await this.kill(...hosts);
    await this.#must([how, ...hosts]);
  }

  async #must(argv: readonly string[]): Promise<string> {
    return standardOutput(`lab ${argv.join(' ')}`, await this.#run(argv, commandTimeoutMs));
  }

  #run(argv: readonly string[], timeoutMs: number, stdin?: string | Uint8Array) {
    return runProgram(program, argv, {
      env: this.#environment(),
      timeoutMs,
      ...(stdin === undefined ? {} : { stdin }),
    });
  }

  #environment(): NodeJS.ProcessEnv {
    const { dir, net, net6 } = this.place;
    const base = this.base === undefined ? {} : { LAB_BASE: this.base };
    const place = { LAB_DIR: dir, LAB_NET: net, LAB_NET6: net6, LAB_FS: this.fileSystem };
    return { ...process.env, ...base, ...place };
  }
}

function standardOutput(what: string, { code, signal, stdout, stderr }: Finished): string {
  if (code === 0) return stdout;
  throw new Error(`${what}: ${signal ?? `exit code ${code}`}\n${stderr}${stdout}`);
}
