import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { KrillRefusal } from '@krillmanager/core';
import { isProcessRunning, ownAddresses } from '@krillmanager/host';
import { TwoLocks } from '@krillmanager/krill-locks/two-locks';
import { waitUntil } from '@krillmanager/testkit/until';
import { type KrillPaths, krillPathsBelow } from '../paths.ts';
import { StagedSupervisor } from './staged-supervisor.ts';

const clusterId = 'cluster-1';
export const adminToken = 'the-token-that-nobody-may-see';

/** Logs its start and its end, and waits. */
const krill = (log: string): string => `#!/bin/sh
trap 'echo term >> ${log}; exit 0' TERM
echo "start $$ $*" >> ${log}
# Also when its supervisor was killed in the very moment in which it started this one.
while [ -e ${log} ]; do sleep 0.5 & wait; done
`;

/** Fails at the first attempt, as if the socket came late. Refuses to do a command twice. */
const krillc = (log: string): string => `#!/bin/sh
once() { test ! -e ${log}.$1 || exit 1; touch ${log}.$1; }
listed() { test -e ${log}.$2 && echo "{\\"$1\\":[{\\"handle\\":\\"main\\"}]}" || echo "{\\"$1\\":[]}"; exit; }
case "$*" in
  health) test -e ${log}.health && exit; touch ${log}.health; exit 1 ;;
  'pubserver server clear') exit 1 ;;
  'pubserver publishers list' | 'pubserver server stats') test -e ${log}.server; exit ;;
  'repo show'*) test -e ${log}.repo; exit ;;
  '--format json list') listed cas ca ;;
  '--format json pubserver publishers list') listed publishers publisher ;;
  'pubserver server init'*) once server ;;
  'add --ca'*) once ca ;;
  'pubserver publishers add'*) once publisher ;;
  'repo configure'*) once repo ;;
esac
for last; do :; done
echo "krillc $* <$(cat "$last" 2>/dev/null)>" >> ${log}
echo "answer to $1 $2"
`;

/** A directory with all files of Krill's container, and scripts in place of Krill's programs. */
export class KrillStage {
  readonly root: string;
  readonly paths: KrillPaths;
  readonly #log: string;
  readonly #started: StagedSupervisor[] = [];

  private constructor(root: string) {
    this.root = root;
    this.paths = krillPathsBelow(root);
    this.#log = join(root, 'log');
  }

  /** Prepares the stage for the first start, with a CA of its own. */
  static async prepare(): Promise<KrillStage> {
    const stage = new KrillStage(await mkdtemp(join(tmpdir(), 'stage-')));
    const { paths, root } = stage;
    const nodes = ownAddresses().slice(0, 1);
    const domains = { krill: 'k.test', rrdp: 'r.test', rsync: 's.test' };
    for (const directory of [paths.data, join(paths.state, '..'), paths.trustAnchor]) {
      await mkdir(directory, { recursive: true });
    }
    for (const name of ['tmp', 'bin', 'answers', 'run/supervisor']) {
      await mkdir(join(root, name), { recursive: true });
    }
    await stage.write(paths.sentinel, { id: clusterId, epoch: 1 });
    const krills = { mode: 'own', ca: 'main' };
    await stage.write(paths.settings, { nodes, domains, krill: krills });
    await stage.write(paths.permit, { id: '1' });
    await writeFile(paths.token, `${adminToken}\n`);
    await stage.program('krill', krill(stage.#log));
    await stage.program('krillc', krillc(stage.#log));
    return stage;
  }

  async program(name: string, text: string): Promise<void> {
    const path = join(this.root, 'bin', name);
    await writeFile(path, text);
    await chmod(path, 0o755);
  }

  write(path: string, record: object): Promise<void> {
    return replaceFile(path, JSON.stringify(record));
  }

  /** Sets Krill's answer for a path. */
  async answers(path: string, text: string): Promise<void> {
    const file = join(this.root, 'answers', path);
    await mkdir(dirname(file), { recursive: true });
    await replaceFile(file, text);
  }

  /** Writes a notification to the path that Krill uses on the volume. */
  async published(notification: string): Promise<void> {
    const rrdp = join(this.paths.data, 'repo', 'rrdp');
    await mkdir(rrdp, { recursive: true });
    await replaceFile(join(rrdp, 'notification.xml'), notification);
  }

  /** Sets the state after a successful initialisation. */
  async initialised(): Promise<void> {
    await this.write(this.paths.state, { state: 'initialised' });
    await rm(this.paths.permit);
    await mkdir(join(this.paths.data, 'cas', 'ca'), { recursive: true });
    await this.write(join(this.paths.data, 'cas/ca/command-0.json'), {});
  }

  start(): StagedSupervisor {
    const supervisor = new StagedSupervisor(this.root, clusterId);
    this.#started.push(supervisor);
    return supervisor;
  }

  /** Starts Krill on initialised data, and waits for its answer. */
  async running(): Promise<{ supervisor: StagedSupervisor; krill: number }> {
    await this.initialised();
    await this.answers('health', 'yes');
    const before = (await this.krills()).length;
    const supervisor = this.start();
    await waitUntil(async () => (await this.krills()).length > before, supervisor.said);
    await waitUntil(() => !existsSync(this.paths.waiting), 'the end of waiting');
    return { supervisor, krill: (await this.krills()).at(-1) ?? 0 };
  }

  /** Marks commands as already done by Krill: `server`, `ca`, `publisher`, `repo`. */
  async did(...what: readonly string[]): Promise<void> {
    for (const name of what) await writeFile(`${this.#log}.${name}`, '');
  }

  /** The log of the scripts in place of Krill's programs. */
  async log(): Promise<readonly string[]> {
    const text = await readFile(this.#log, 'utf8').catch(() => '');
    return text.split('\n').slice(0, -1);
  }

  /** The pid of each Krill that was started. */
  async krills(): Promise<readonly number[]> {
    const starts = (await this.log()).filter((line) => line.startsWith('start '));
    return starts.map((line) => Number(line.split(' ')[1]));
  }

  /** The supervisor's report to the agent. */
  async refusal(): Promise<KrillRefusal> {
    await waitUntil(() => existsSync(this.paths.refusal), 'the report of a refusal');
    return JSON.parse(await readFile(this.paths.refusal, 'utf8'));
  }

  async state(): Promise<unknown> {
    return JSON.parse(await readFile(this.paths.state, 'utf8').catch(() => 'null'));
  }

  async locksAreFree(): Promise<boolean> {
    const outcome = await TwoLocks.tryAcquire(this.paths.locks, new AbortController().signal);
    if (outcome.held) await outcome.release();
    return outcome.held;
  }

  /** Ends all supervisors that were started here, and their Krills. */
  async end(): Promise<void> {
    for (const supervisor of this.#started) supervisor.killWithChildren();
    await Promise.all(this.#started.map(({ ended }) => ended));
    await waitUntil(
      async () => !(await this.krills()).some(isProcessRunning),
      'the end of every Krill',
    );
    await rm(this.root, { recursive: true });
  }
}

/** A running supervisor must never find a file half written. */
async function replaceFile(path: string, text: string): Promise<void> {
  await writeFile(`${path}.staged`, text);
  await rename(`${path}.staged`, path);
}
