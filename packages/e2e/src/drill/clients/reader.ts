import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, type RepositoryVersion, sessionAndSerial } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';
import { childAt, readElement, signedContent } from '@krillmanager/rrdp/objects/der';
import type { LabHost } from '@krillmanager/testkit/lab';
import { runProgram } from '@krillmanager/testkit/run-program';
import { listModules } from '../../clients/client.ts';
import type { Cluster } from '../../harness/cluster.ts';
import type { History } from '../history.ts';

const everyMs = 300;
/** A starved server may be slow. Validators wait longer than this. */
const timeoutMs = 20_000;
const hangsAfterMs = 10_000;
const sampleEveryMs = 10_000;

/** Asks one host over RRDP and rsync all the time, and records what it serves. */
export class Reader {
  /** Those that began while the host was up. */
  requests = 0;
  readonly #host: LabHost;
  readonly #ip: string;
  readonly #ca: Buffer;
  readonly #history: History;
  readonly #running: Promise<void>;
  readonly #manifests = new Map<string, number>();
  /** The last version with each set of ROAs. A listing over rsync has no serial. */
  readonly #versionByRoas = new Map<string, RepositoryVersion>();
  #sampledAtMs = 0;
  #served = '';
  #snapshot = '';
  #isStopped = false;
  #isUp = true;
  /** Faults that keep the host from serving. */
  #excuses = 0;

  constructor(cluster: Cluster, host: LabHost, history: History) {
    this.#host = host;
    this.#ip = cluster.ip(host);
    this.#ca = readFileSync(cluster.authority);
    this.#history = history;
    this.#running = this.#run();
  }

  /** @returns a function for the end of the fault. The host is up from its next answers on. */
  excuse(): () => void {
    this.#excuses += 1;
    this.#isUp = false;
    this.#history.record({ kind: 'down', host: this.#host });
    return () => {
      this.#excuses -= 1;
    };
  }

  /** Whether the host's newest snapshot has an object whose name ends so. */
  serves(name: string): boolean {
    return this.#snapshot.includes(`${name}"`);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }

  async #run(): Promise<void> {
    const host = this.#host;
    for (; !this.#isStopped; await sleep(everyMs)) {
      const [beganMs, wasExcused] = [Date.now(), this.#excuses > 0];
      this.requests += this.#isUp ? 2 : 0;
      try {
        const [version] = await Promise.all([
          this.#followRrdp(),
          this.#timed(listModules(this.#ip, timeoutMs)),
        ]);
        await this.#sample(version);
        if (this.#isUp || wasExcused || this.#excuses > 0) continue;
        this.#isUp = true;
        this.#history.record({ kind: 'up', host });
      } catch (error) {
        if (!wasExcused)
          this.#history.record({ kind: 'failed', host, beganMs, error: messageOf(error) });
      }
    }
  }

  #timed<Answer>(request: Promise<Answer>): Promise<Answer> {
    const hung = { kind: 'hung', host: this.#host, beganMs: Date.now() } as const;
    const timer = setTimeout(() => this.#history.record(hung), hangsAfterMs);
    return request.finally(() => clearTimeout(timer));
  }

  async #sample(rrdp: RepositoryVersion): Promise<void> {
    if (Date.now() - this.#sampledAtMs < sampleEveryMs) return;
    this.#sampledAtMs = Date.now();
    const answered = { kind: 'answered', host: this.#host } as const;
    this.#history.record({ ...answered, transport: 'RRDP', ...rrdp });
    const options = { env: { PATH: process.env['PATH'] }, timeoutMs };
    const argv = ['--recursive', '--list-only', `rsync://${this.#ip}/repo/`];
    const { code, stdout } = await this.#timed(runProgram('rsync', argv, options));
    const rsync = code === 0 && this.#versionByRoas.get(roaNames(stdout));
    if (rsync) this.#history.record({ ...answered, transport: 'rsync', ...rsync });
  }

  async #followRrdp(): Promise<RepositoryVersion> {
    const host = this.#host;
    const notification = await this.#timed(this.#fetch('/rrdp/notification.xml'));
    const { session, serial } = sessionAndSerial(notification);
    const [, uri = '', hash = ''] =
      /<snapshot uri="([^"]+)" hash="([^"]+)"/.exec(notification) ?? [];
    if (hash === this.#served) return { session, serial };
    const snapshot = await this.#timed(this.#fetch(new URL(uri).pathname));
    this.#served = hash;
    this.#snapshot = snapshot;
    this.#versionByRoas.set(roaNames(snapshot), { session, serial });
    this.#history.record({ kind: 'served', host, session, serial, hash });
    for (const [, uri = '', text = ''] of snapshot.matchAll(/uri="([^"]+\.mft)">([^<]+)</g)) {
      const number = manifestNumber(Buffer.from(text, 'base64'));
      if (this.#manifests.get(uri) === number) continue;
      this.#manifests.set(uri, number);
      this.#history.record({ kind: 'manifest', host, session, uri, number });
    }
    return { session, serial };
  }

  async #fetch(path: string): Promise<string> {
    const { status, body } = await askHttp(`https://${this.#ip}${path}`, {
      ca: this.#ca,
      servername: 'rrdp.lab',
      headers: { host: 'rrdp.lab' },
      timeoutMs,
      largestBytes: Number.POSITIVE_INFINITY,
    });
    if (status !== 200) throw new Error(`${path}: status ${status}`);
    return body.toString();
  }
}

const roaNames = (text: string): string => String(text.match(/\/\w+\.roa\b/g)?.toSorted());

/** Krill's manifests have no version, so the number is their first field (RFC 9286, 4.2). */
function manifestNumber(object: Buffer): number {
  const der = signedContent(object)?.content;
  const number = der && childAt(der, readElement(der, 0, der.length), 0);
  if (!number) throw new Error('a manifest cannot be read');
  return Number.parseInt(der.toString('hex', number.start, number.end), 16);
}
