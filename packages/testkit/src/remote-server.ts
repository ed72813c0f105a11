import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const cache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
/** scripts/bootstrap installs it if it can, and else says so. */
const minio = join(cache, 'krillmanager/minio-2024.12.18.13.15.44/bin/minio');
const port = 9000;
const [user, password] = ['tester', 'a secret key'];

export const remoteKinds = existsSync(minio) ? ['s3', 'webdav'] : ['webdav'];

/** A real server for rclone on one loopback address. The remote is called "store". */
export class RemoteServer {
  readonly #ip: string;
  readonly #kind: string;
  readonly #directory: string;
  #process: ChildProcess | null = null;

  /** @param directory gets the data, and the configuration that this process and its children use */
  constructor(ip: string, directory: string, kind = remoteKinds[0] ?? '') {
    this.#ip = ip;
    this.#directory = directory;
    this.#kind = kind;
  }

  async start(): Promise<void> {
    const data = join(this.#directory, 'data');
    await mkdir(data, { recursive: true });
    const address = `${this.#ip}:${port}`;
    const url = `http://${address}`;
    const configuration = join(this.#directory, 'rclone.conf');
    const options =
      this.#kind === 's3'
        ? { provider: 'Minio', endpoint: url, access_key_id: user, secret_access_key: password }
        : { url, vendor: 'other' };
    const lines = Object.entries({ type: this.#kind, ...options }).map((each) => each.join(' = '));
    await writeFile(configuration, ['[store]', ...lines, ''].join('\n'));
    process.env['RCLONE_CONFIG'] = configuration;
    // Debian's rclone refuses every S3 server if this is set.
    delete process.env['AWS_CA_BUNDLE'];
    const [program, ...argv] =
      this.#kind === 's3'
        ? [
            minio,
            'server',
            '--quiet',
            '--address',
            address,
            '--console-address',
            `${this.#ip}:9001`,
            data,
          ]
        : ['rclone', 'serve', 'webdav', '--addr', address, data];
    const env = {
      ...process.env,
      MINIO_ROOT_USER: user,
      MINIO_ROOT_PASSWORD: password,
      MINIO_UPDATE: 'off',
    };
    this.#process = spawn(program as string, argv, { env, stdio: 'ignore' });
    for (let poll = 0; !(await this.#isReady()); poll += 1) {
      if (poll === 300) throw new Error(`the server for ${this.#kind} does not start`);
      await sleep(100);
    }
  }

  async stop(): Promise<void> {
    const running = this.#process;
    this.#process = null;
    if (running?.kill()) await once(running, 'exit');
  }

  /** The paths of all files there. */
  files(path = ''): readonly string[] {
    return this.#rclone('lsf', '--recursive', '--files-only', `store:${path}`)
      .split('\n')
      .filter(Boolean)
      .toSorted();
  }

  /** Copies all files to a directory here. */
  fetch(path: string, directory: string): void {
    this.#rclone('copy', `store:${path}`, directory);
  }

  #rclone(...argv: string[]): string {
    return execFileSync('rclone', argv, { encoding: 'utf8', env: process.env });
  }

  /** MinIO accepts connections before it can answer requests. */
  async #isReady(): Promise<boolean> {
    const socket = connect(port, this.#ip);
    const isListening = await once(socket, 'connect').then(
      () => true,
      () => false,
    );
    socket.destroy();
    if (!isListening) return false;
    if (this.#kind !== 's3') return true;
    const answer = await fetch(`http://${this.#ip}:${port}/minio/health/ready`).catch(() => null);
    return answer?.ok === true;
  }
}
