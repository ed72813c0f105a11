import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabHost } from '../lab.ts';
import type { Cluster } from './cluster.ts';
import { askRoutes } from './publisher.ts';
import { eventually } from './until.ts';

const prefix = '10.0.0.0/24';
const firstAs = 70_000;
/** Fewer than an update must lose to be held. */
const mostRoas = 6;

/**
 * Changes ROAs through Krill's API, and records what Krill has accepted. `krillc` would hide lost
 * writes, because the end of its container syncs the disk.
 */
export class RoaLedger {
  accepted = 0;
  readonly #cluster: Cluster;
  readonly #token: string;
  /** By AS number: whether its ROA must be there. One whose change got no 200 may be either. */
  readonly #known = new Map<number, boolean>();
  #nextAs = firstAs;

  constructor(cluster: Cluster, token: string) {
    this.#cluster = cluster;
    this.#token = token;
  }

  /** Adds a ROA or removes the oldest. @returns whether Krill has answered 200 */
  async change(host: LabHost): Promise<boolean> {
    const present = [...this.#known].filter(([, isThere]) => isThere).map(([asn]) => asn);
    const adds = present.length < mostRoas;
    const asn = adds ? this.#nextAs++ : (present[0] ?? 0);
    const roas = [{ asn, prefix, max_length: 24 }];
    this.#known.delete(asn);
    const change = { added: adds ? roas : [], removed: adds ? [] : roas };
    const answer = await this.#ask(host, change).catch(() => null);
    if (answer?.status !== 200) return false;
    this.#known.set(asn, adds);
    this.accepted += 1;
    return true;
  }

  /** Makes one change after the other. @returns a function that ends this after the present one */
  keepChanging(host: LabHost): () => Promise<void> {
    let isStopped = false;
    const running = (async () => {
      while (!isStopped) if (!(await this.change(host))) await sleep(500);
    })();
    return () => {
      isStopped = true;
      return running;
    };
  }

  /**
   * Waits until a validator without a cache finds exactly Krill's ROAs on each host.
   * @throws Error if Krill has lost an accepted change, or if they do not agree in time
   */
  async verify(hosts: readonly LabHost[], withinMs: number): Promise<void> {
    const listed = await eventually(() => this.#list(hosts[0] ?? 'h1'), Boolean, withinMs);
    const lost = [...this.#known].filter(([asn, isThere]) => listed.includes(asn) !== isThere);
    if (lost.length > 0) throw new Error(`Krill has lost these changes: ${JSON.stringify(lost)}`);
    for (const asn of listed) this.#known.set(asn, true);
    for (const host of hosts) {
      await eventually(
        async () => asNumbersIn((await this.#cluster.validate(host, 'rpki-client', 'rrdp')).vrps),
        (found) => found.join() === listed.join(),
        withinMs,
        (found) => `Krill lists ${listed}, and ${host} serves ${found}`,
      );
    }
  }

  /** The changes so far are no longer promised, e.g. because a backup was restored. */
  forget(): void {
    this.#known.clear();
  }

  async #list(host: LabHost): Promise<readonly number[]> {
    const { status, body } = await this.#ask(host);
    if (status !== 200) throw new Error(`Krill: ${status} ${body}`);
    return ours((JSON.parse(body) as readonly { asn: number }[]).map(({ asn }) => asn));
  }

  #ask(host: LabHost, change?: object) {
    const ca = readFileSync(this.#cluster.authority);
    return askRoutes(this.#cluster.ip(host), { ca, token: this.#token, agent: false }, change);
  }
}

const ours = (numbers: readonly number[]): readonly number[] =>
  numbers.filter((asn) => asn >= firstAs).toSorted((a, b) => a - b);

const asNumbersIn = (vrps: readonly string[]): readonly number[] =>
  ours(vrps.map((vrp) => Number(vrp.split('AS')[1])));
