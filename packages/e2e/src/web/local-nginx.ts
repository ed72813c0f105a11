import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type ClusterSettings, limits, nginxHealthPort, servingView } from '@krillmanager/core';
import { templateRenderer } from '@krillmanager/host';
import { runProgram } from '@krillmanager/testkit/run-program';
import { eventually, waitUntil } from '@krillmanager/testkit/until';
import type { ServingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { fetched } from './fetched.ts';

/** Debian's own NGINX, unpacked by scripts/bootstrap and never installed. */
const unpacked = join(
  process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'),
  'krillmanager/nginx/root/usr',
);
export const nginxProgram = join(unpacked, 'sbin/nginx');
const templates = fileURLToPath(new URL('../../../../templates', import.meta.url));
const startTimeoutMs = 120_000;

/** The NGINX of a cluster's node, as a process on one loopback address. */
export class LocalNginx {
  readonly ip: string;
  /** Where an agent would keep `/var/lib/krillmanager/serving`. */
  readonly serving: string;
  /** Its error log. */
  log = '';
  /** For the next start. With one worker, all connections share its limits. */
  workers: number = limits.nginxWorkers;
  /** For the next start. A busy machine can stall another node for longer than the template allows. */
  waitsForPeers = false;
  readonly #dir: string;
  #nginx: ChildProcess | null = null;

  constructor(ip: string, dir: string) {
    this.ip = ip;
    this.#dir = dir;
    this.serving = join(dir, 'serving');
  }

  async start(settings: ClusterSettings, certificates: ServingCertificates): Promise<void> {
    if (!existsSync(unpacked)) throw new Error(`no ${unpacked}: run scripts/bootstrap`);
    const { server, key, authority, krill } = certificates;
    const files = {
      'tls/server.pem': server,
      'tls/server.key': key,
      'tls/authority.pem': authority,
      'tls/internal.pem': krill.certificate,
      'tls/internal.key': krill.key,
      'nginx.conf': this.#relocated(
        templateRenderer(templates)('nginx.conf', servingView(settings)),
      ),
    };
    for (const [name, text] of Object.entries(files)) await this.write(name, text);
    for (const name of ['logs', 'tmp']) await mkdir(join(this.#dir, name), { recursive: true });
    const conf = join(this.serving, 'nginx.conf');
    const argv = ['-p', this.#dir, '-c', conf, '-g', 'daemon off;'];
    const nginx = spawn(nginxProgram, argv, {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    nginx.stderr.on('data', (chunk: Buffer) => {
      this.log += chunk;
    });
    this.#nginx = nginx;
    await eventually(
      async () => {
        if (nginx.exitCode !== null) throw new Error(`NGINX ended: ${this.log}`);
        return fetched(`http://unknown.lab:${settings.ports.http}/`, { ip: this.ip }).catch(
          () => null,
        );
      },
      (answer) => answer?.status === 421,
      startTimeoutMs,
    );
  }

  /** Writes a file below the directory that an agent would keep. */
  async write(name: string, text: string): Promise<void> {
    const path = join(this.serving, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text);
  }

  signal(signal: NodeJS.Signals): void {
    this.#nginx?.kill(signal);
  }

  /** Loads the files that were written since, and waits until no old worker answers. */
  async reload(cause = async () => this.signal('SIGHUP')): Promise<void> {
    const workers = async () => {
      const { stdout } = await runProgram('pgrep', ['-P', String(this.#nginx?.pid)], {
        env: process.env,
        timeoutMs: startTimeoutMs,
      });
      return stdout.trim().split('\n');
    };
    const old = await workers();
    await cause();
    await eventually(workers, (now) => !now.some((pid) => old.includes(pid)), startTimeoutMs);
  }

  /** Kills the worker that has refused a request by a limit, and waits until it is gone. Needs `workers = 1`. */
  async killLimitingWorker(): Promise<void> {
    await waitUntil(() => this.log.includes('limiting'), "the worker's log line");
    const worker = Number(/ (\d+)#\d+: .*limiting/.exec(this.log)?.[1]);
    await this.reload(async () => void process.kill(worker, 'SIGKILL'));
  }

  async stop(): Promise<void> {
    if (this.#nginx === null || this.#nginx.exitCode !== null) return;
    const ended = once(this.#nginx, 'exit');
    this.#nginx.kill('SIGTERM');
    await ended;
  }

  /** The configuration for a process that shares the machine with others. */
  #relocated(text: string): string {
    const isRoot = process.getuid?.() === 0;
    return text
      .replaceAll(/listen \[::\]:.*\n/g, '\n')
      .replaceAll(/listen (\d+)\b(?!\.)/g, `listen ${this.ip}:$1`)
      .replaceAll(
        new RegExp(`127\\.0\\.0\\.(\\d):${nginxHealthPort}`, 'g'),
        (_, last) => `${this.ip}:${19_655 + Number(last)}`,
      )
      .replace(/worker_processes \d+/, `worker_processes ${this.workers}`)
      .replace(/location @peers .*?proxy_pass /s, (relay) =>
        this.waitsForPeers ? relay.replaceAll(/(?<=_timeout )\w+/g, '60s') : relay,
      )
      .replace('load_module modules', `load_module ${unpacked}/lib/nginx/modules`)
      .replace('include /etc/nginx/mime.types;', '')
      .replace('user www-data;', isRoot ? 'user root;' : '')
      .replaceAll('/run/access.log', '/logs/nginx.log')
      .replaceAll(/(?<=[ "])\/(serving|publish|logs|run|tmp)(?=[/;])/g, `${this.#dir}/$1`)
      .replace(`${this.#dir}/run/nginx.pid`, `${this.#dir}/nginx.pid`);
  }
}
