import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { ifAnswered, overSocket } from '@krillmanager/krill-api';
import { prepareData } from '@krillmanager/krill-data';
import { type Killable, runKrillc, startKillable } from './killable.ts';

/**
 * With more than five CAs, a starting Krill does not compare them with their repository. The path of
 * the data is relative, because Krill stores it, and tests work on copies.
 */
const configuration = (root: string) => `data_dir = "./data/"
ip = "127.0.0.1"
port = 0
log_type = "stderr"
log_level = "error"
pid_file = "${root}/krill.pid"
unix_socket = "${root}/tmp/krill.sock"
service_uri = "https://krill.lab/"
admin_token = "alone"
bgp_riswhois_enabled = false
unix_users = { root = "admin" }
[testbed]
rrdp_base_uri = "https://rrdp.lab/rrdp/"
rsync_jail = "rsync://rsync.lab/repo/"
ta_aia = "rsync://rsync.lab/ta/ta.cer"
ta_uri = "https://rrdp.lab/ta/ta.cer"
[benchmark]
cas = 5
ca_roas = 1
`;

/** The system calls that rename, for strace. */
export const renames = 'rename,renameat,renameat2';

/** A real Krill with a test bed, which gets the supervisor's repairs before each start. */
export class LoneKrill {
  readonly root: string;
  readonly data: string;
  readonly socket: string;
  process!: Killable;
  /** For the next start. */
  program = 'krill';

  private constructor(root: string) {
    this.root = root;
    this.data = join(root, 'data');
    this.socket = join(root, 'tmp/krill.sock');
  }

  /**
   * It is not started yet.
   * @param original does not run; its data is copied
   * @param settings more lines for its configuration
   */
  static async prepare(original?: LoneKrill, settings = ''): Promise<LoneKrill> {
    const krill = new LoneKrill(await mkdtemp(join(tmpdir(), 'krill-')));
    if (original) execFileSync('cp', ['-a', `${original.root}/.`, krill.root]);
    await mkdir(join(krill.root, 'tmp'), { recursive: true });
    await writeFile(join(krill.root, 'krill.conf'), `${settings}\n${configuration(krill.root)}`);
    return krill;
  }

  /** Kills Krill if it runs, starts it, and waits until it has done its tasks. */
  async restart(): Promise<void> {
    const { root, data } = this;
    await this.process?.kill();
    // A new container has an empty tmpfs there.
    await rm(join(data, 'repo/rsync'), { recursive: true, force: true });
    const stopSignal = new AbortController().signal;
    await prepareData(data, { publishes: true, suspends: false }, stopSignal);
    this.process = startKillable(root, [this.program, '-c', join(root, 'krill.conf')]);
    if (!(await this.rests())) throw new Error(`Krill has exited: ${this.process.said()}`);
  }

  /** Waits until no task is due. @returns false if Krill has exited */
  rests(): Promise<boolean> {
    return this.process.reaches(async () => {
      // A task may move between the directories, and is missing for a moment when it is replaced.
      for (const tasks of ['pending', 'running', 'pending', 'running']) {
        if ((await ifAnswered(overSocket(this.socket)('/health', 'GET'))) === null) return false;
        const names = await readdir(join(this.data, 'tasks', tasks)).catch(() => []);
        if (names.some((name) => Number.parseInt(name, 10) < Date.now() + 2000)) return false;
      }
      return true;
    });
  }

  /** Runs strace with these options on Krill, during the work and the tasks that follow it. */
  async whileTraced<T>(options: readonly string[], work: () => Promise<T>): Promise<T> {
    const argv = ['-f', ...options, '-p', String(this.process.pid)];
    const strace = spawn('strace', argv, { stdio: ['ignore', 'ignore', 'pipe'] });
    const signal = once(strace, 'exit');
    await once(strace.stderr, 'data');
    const result = await work();
    await this.rests();
    strace.kill();
    await signal;
    return result;
  }

  async remove(): Promise<void> {
    await this.process?.kill();
    await rm(this.root, { recursive: true });
  }

  /** As in a shell, a last argument `<(LINE)` is a file with the output of another call. */
  async krillc(line: string) {
    const [, outer, inner] = /^(.*)<\((.*)\)$/.exec(line) ?? [];
    if (inner === undefined) return runKrillc(this.root, line);
    const file = join(this.root, 'exchange.xml');
    await writeFile(file, (await runKrillc(this.root, inner)).stdout);
    return runKrillc(this.root, outer + file);
  }

  /** An answer of the API; null if there is no such thing. */
  async read(path: string) {
    return JSON.parse(String(await ifAnswered(overSocket(this.socket)(`/api/v1/${path}`, 'GET'))));
  }

  /** The URIs of a publisher; undefined if there is none. */
  async published(ca: string): Promise<string[] | undefined> {
    const publisher = await this.read(`pubd/publishers/${ca}`);
    return publisher?.current_files.map(({ uri }: { uri: string }) => uri).toSorted();
  }

  /** What a CA lists and publishes, without keys and times. */
  async describe(ca: string) {
    const files = (await this.published(ca))?.map((uri) => extname(uri)).toSorted();
    const info = await this.read(`cas/${ca}`);
    if (info === null) return { files };
    const children: Record<string, unknown> = {};
    for (const child of info.children) {
      const { state, entitled_resources } = await this.read(`cas/${ca}/children/${child}`);
      children[child] = [state, entitled_resources];
    }
    return {
      files,
      children,
      parents: info.parents,
      repository: info.repo_info,
      resources: info.resources,
      keys: Object.values<{ keys: object }>(info.resource_classes).map(({ keys }) =>
        Object.keys(keys),
      ),
      roas: (await this.read(`cas/${ca}/routes`)).length,
      aspas: await this.read(`cas/${ca}/aspas`),
      routers: (await this.read(`cas/${ca}/bgpsec`)).length,
    };
  }
}
