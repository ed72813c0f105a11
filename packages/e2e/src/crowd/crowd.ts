import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { mebibyte, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { runProgram } from '@krillmanager/testkit/run-program';
import type { Cluster } from '../harness/cluster.ts';
import { type Client, SlowDownloads } from './slow-downloads.ts';

/** Far more than the largest buffer of a socket. */
export const snapshotBytes = 32 * mebibyte;

/** It is in no notification, so validators ignore it. */
export const largeSnapshot = '/rrdp/00000000-0000-4000-8000-000000000000/1/large/snapshot.xml';

const addressCount = 50;

/** Slow validators at many addresses of this machine, in the lab's network. */
export class Crowd {
  readonly downloads = new SlowDownloads();
  readonly #cluster: Cluster;
  readonly #addresses: readonly string[];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    const { net } = cluster.lab.place;
    this.#addresses = Array.from({ length: addressCount }, (_, at) => `${net}.${101 + at}`);
  }

  /** The addresses disappear with the lab's bridge. */
  async addAddresses(): Promise<void> {
    const { bridge } = await this.#cluster.lab.status();
    const stdin = this.#addresses.map((ip) => `address replace ${ip}/24 dev ${bridge}\n`).join('');
    const options = { env: process.env, timeoutMs: 30_000, stdin };
    const { code, stderr } = await runProgram('ip', ['-batch', '-'], options);
    if (code !== 0) throw new Error(`ip: ${stderr}`);
  }

  async putSnapshot(host: LabHost): Promise<void> {
    const file = paths.publish + largeSnapshot;
    const script = `umask 022; mkdir -p ${dirname(file)}; truncate -s ${snapshotBytes} ${file}`;
    await this.#cluster.lab.sh(host, script);
  }

  /** @returns the status that each client got */
  download(host: LabHost, count: number, { addresses = addressCount, isHttp2 = false } = {}) {
    const clients = Array.from(
      { length: count },
      (_, at): Client => ({ localAddress: this.#addresses[at % addresses] ?? '' }),
    );
    const tlsCa = readFileSync(this.#cluster.authority, 'utf8');
    const uri = `https://rrdp.lab${largeSnapshot}`;
    return this.downloads.start(
      { uri, ip: this.#cluster.ip(host), authority: tlsCa, isHttp2 },
      clients,
    );
  }
}
