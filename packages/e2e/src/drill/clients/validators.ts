import { setTimeout as sleep } from 'node:timers/promises';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Random } from '@krillmanager/testkit/random';
import type { Validation } from '@krillmanager/testkit/relying-party';
import { RelyingParty, runningFort } from '@krillmanager/testkit/relying-party';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../../harness/cluster.ts';
import type { History } from '../history.ts';

/** Krill repeats a task that has failed after five minutes. */
const agreementTimeoutMs = 7 * 60_000;
/** FORT validates once a minute. */
const twoRunsOfFortMs = 130_000;

/** Real validators: for each node one that keeps its cache and new ones, and a FORT that keeps running. */
export class Validators {
  readonly #cluster: Cluster;
  readonly #history: History;
  readonly #kept: ReadonlyMap<LabHost, RelyingParty>;
  readonly #runs = new Map<RelyingParty, Promise<Validation>>();
  readonly #fort: ReturnType<typeof runningFort>;

  /** @param hosts nodes and mirrors @param fortHost the one that FORT reads */
  constructor(cluster: Cluster, hosts: readonly LabHost[], fortHost: LabHost, history: History) {
    this.#cluster = cluster;
    this.#history = history;
    const at = (host: LabHost) => cluster.repositoryAt(cluster.ip(host));
    this.#kept = new Map(
      hosts.map((host, index) => [
        host,
        new RelyingParty(index % 2 === 0 ? 'rpki-client' : 'routinator', 'rrdp', at(host)),
      ]),
    );
    this.#fort = runningFort(at(fortHost), 0);
  }

  /** Lets those with a cache read from random hosts in the middle of faults. @returns a function that ends this */
  start(random: Random, absent?: LabHost): () => Promise<void> {
    const hosts = [...this.#kept.keys()].filter((host) => host !== absent);
    const over = new AbortController();
    const { signal } = over;
    const running = [...this.#kept.values()].map(async (party) => {
      while (!signal.aborted) {
        await this.#run(party, signal, this.#cluster.ip(random.pick(hosts)));
        await sleep(8000, undefined, { signal }).catch(() => undefined);
      }
    });
    return async () => {
      over.abort();
      await Promise.all(running);
    };
  }

  /** Waits until each node gives exactly these payloads. */
  async compare(wanted: readonly string[], absent?: LabHost): Promise<void> {
    const current = [...this.#kept].filter(([host]) => host !== absent);
    const all = current.flatMap(([host, party]) => [
      this.#compare(
        `${party.name} with its cache on ${host}`,
        wanted,
        async () => (await this.#run(party)).vrps,
      ),
      this.#compareNew(host, 'rrdp', wanted),
    ]);
    await Promise.all(all);
  }

  /** Whether the running FORT comes to these payloads by itself. It records nothing. */
  fortFinds(wanted: readonly string[]): Promise<boolean> {
    const finds = async () => String(await this.#fort.vrps()) === String(wanted.toSorted());
    return eventually(finds, Boolean, twoRunsOfFortMs).catch(() => false);
  }

  /**
   * These take up to a minute, so they are for the end of a drill.
   * @param nodes no mirror, because it has no trust anchor for rsync
   */
  async compareSlowly(wanted: readonly string[], nodes: readonly LabHost[]): Promise<void> {
    await Promise.all([
      this.#compare('the running FORT', wanted, this.#fort.vrps),
      ...nodes.map((host) => this.#compareNew(host, 'rsync', wanted)),
    ]);
  }

  async close(): Promise<void> {
    await this.#fort.stop();
    for (const party of this.#kept.values()) party.remove();
  }

  /** Two runs must not share a cache. */
  #run(party: RelyingParty, stop?: AbortSignal, ip?: string): Promise<Validation> {
    const run =
      this.#runs.get(party) ?? party.run(stop, ip).finally(() => this.#runs.delete(party));
    this.#runs.set(party, run);
    return run;
  }

  #compareNew(host: LabHost, transport: 'rrdp' | 'rsync', wanted: readonly string[]) {
    const find = async () => (await this.#cluster.validate(host, 'rpki-client', transport)).vrps;
    return this.#compare(`a new rpki-client on ${host} over ${transport}`, wanted, find);
  }

  async #compare(by: string, wanted: readonly string[], find: () => Promise<readonly string[]>) {
    let differences = { missing: wanted, extra: [] as readonly string[] };
    const agrees = async (): Promise<boolean> => {
      const found = await find();
      const missing = wanted.filter((payload) => !found.includes(payload));
      differences = { missing, extra: found.filter((payload) => !wanted.includes(payload)) };
      const isSame = missing.length + differences.extra.length === 0;
      if (!isSame) await sleep(1000);
      return isSame;
    };
    await eventually(agrees, Boolean, agreementTimeoutMs).catch(() => undefined);
    this.#history.record({ kind: 'validated', by, ...differences });
  }
}
