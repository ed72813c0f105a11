import { setTimeout as sleep } from 'node:timers/promises';
import type { LabHost } from '../lab.ts';
import { addMirror } from '../proof/add-mirror.ts';
import type { Cluster } from '../proof/cluster.ts';
import { eventually } from '../proof/until.ts';
import { awaitWell } from './await-well.ts';
import { checkHistory, type Violation } from './check-history.ts';
import type { Fault, Scene } from './faults.ts';
import type { History } from './history.ts';
import { type KrillApi, krillApi, readFacts } from './krill-api.ts';
import { KrillWitness } from './krill-witness.ts';
import { type Random, seeded } from './random.ts';
import { Reader } from './reader.ts';
import { Validators } from './validators.ts';
import { Writer } from './writer.ts';

const mirrorsRoundTripMs = 150;

export interface Round {
  readonly faults: readonly string[];
  /** From the end of the faults until `status` was well on all nodes. */
  readonly wellAfterMs: number;
  /** The commands that `status` has named, and that were run. */
  readonly cures: readonly string[];
}

/** Strikes a formed test bed with faults, while a writer changes it and readers and validators read it. */
export class Drill {
  readonly history: History;
  readonly #cluster: Cluster;
  readonly #hosts: readonly LabHost[];
  readonly #random: Random;
  readonly #apis: readonly KrillApi[];
  readonly #readers: ReadonlyMap<LabHost, Reader>;
  readonly #writer: Writer;
  readonly #validators: Validators;
  #payloads: readonly string[] = [];

  /** @param mirrors running hosts that become distant mirrors. They are read, and never struck */
  static async open(
    cluster: Cluster,
    hosts: readonly LabHost[],
    seed: number,
    history: History,
    mirrors: readonly LabHost[] = [],
  ) {
    await cluster.trust('h1');
    for (const mirror of mirrors) {
      await addMirror(
        cluster,
        mirror,
        hosts.map((host) => cluster.ip(host)),
      );
      await cluster.lab.delay(mirror, mirrorsRoundTripMs);
    }
    return new Drill(cluster, hosts, mirrors, { seed, history, token: await cluster.adminToken() });
  }

  private constructor(
    cluster: Cluster,
    hosts: readonly LabHost[],
    mirrors: readonly LabHost[],
    { seed, history, token }: { seed: number; history: History; token: string },
  ) {
    this.history = history;
    this.#cluster = cluster;
    this.#hosts = hosts;
    this.#random = seeded(`scenes ${seed}`);
    this.#apis = hosts.map((host) => krillApi(cluster, host, token));
    const serving = [...hosts, ...mirrors];
    this.#readers = new Map(serving.map((host) => [host, new Reader(cluster, host, history)]));
    this.#writer = new Writer(this.#apis, history, seeded(`writer ${seed}`));
    this.#validators = new Validators(cluster, serving, history);
  }

  /** The requests to nodes that were up. */
  get requests(): number {
    return [...this.#readers.values()].reduce((sum, { requests }) => sum + requests, 0);
  }

  get violations(): readonly Violation[] {
    return checkHistory(this.history.entries);
  }

  /** Lets the faults strike and end. Then the cluster has to become well, with all its ROAs. */
  async round(faults: readonly Fault[]): Promise<Round> {
    const witness = new KrillWitness((await this.#cluster.lab.status()).cgroup);
    const writes = !faults.some(({ isAlone }) => isAlone);
    const stops = [...(writes ? [this.#writer.start()] : []), this.#validators.start()];
    const cures: string[] = [];
    try {
      await this.#strike(faults, witness);
      const mendedMs = Date.now();
      const problems = await awaitWell(this.#cluster, this.#hosts, faults, (host, line) => {
        cures.push(line);
        return this.#command(host, /init|accept/.test(line) ? `${line} --yes` : line, true);
      });
      const wellAfterMs = Date.now() - mendedMs;
      this.history.record({ kind: 'settled', problems });
      await Promise.all(stops.map((stop) => stop()));
      if (problems.length === 0) await this.#compare();
      return { faults: faults.map(({ name }) => name), wellAfterMs, cures };
    } finally {
      await Promise.all(stops.map((stop) => stop()));
      const { two, late } = witness.testify();
      witness.stop();
      this.history.record({ kind: 'krills', two, late: late.length });
    }
  }

  /** Validators over rsync, and the one that keeps running, have to follow, too. */
  async finish(): Promise<void> {
    // FORT 1.5 may have skipped serials (docs/serving.md). A later one mends that.
    if (!(await this.#validators.fortFinds(this.#payloads))) {
      const api = this.#apis[0] as KrillApi;
      await this.#writer.changeRoa(api, await api.get('cas/benchmark-0'));
      await this.#compare();
    }
    await this.#validators.compareSlowly(this.#payloads, this.#hosts);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#readers.values()].map((reader) => reader.stop()));
    await this.#validators.close();
  }

  async #strike(faults: readonly Fault[], witness: KrillWitness): Promise<void> {
    const random = this.#random;
    const krill = witness.living?.host ?? 'h1';
    const mends: (() => Promise<void>)[] = [];
    for (const { name, strikes = 1, endsServing, strike } of faults) {
      await sleep(random.between(1000, 6000));
      const shuffled = random.shuffle(this.#hosts);
      // Most can go wrong where Krill runs.
      const hosts = [...new Set(random.happens(0.3) ? [krill, ...shuffled] : shuffled)];
      const struck = strikes === 'all' ? hosts : hosts.slice(0, strikes);
      const excuses = endsServing ? struck.map((host) => this.#readers.get(host)?.excuse()) : [];
      this.history.record({ kind: 'struck', fault: name, hosts: struck });
      const mend = await strike({
        cluster: this.#cluster,
        random,
        history: this.history,
        hosts: hosts as unknown as Scene['hosts'],
        krill,
        change: () => this.#change(),
        frozen: (host, is) => witness.frozen(host, is),
        command: (host, line) => this.#command(host, line, false),
      });
      mends.unshift(async () => {
        await mend?.();
        this.history.record({ kind: 'mended', fault: name, hosts: struck });
        for (const end of excuses) end?.();
      });
    }
    // Some faults end before the cluster notices them, and some after Krill has moved.
    await sleep(random.pick([1, 4, 8, 15, 25, 40]) * 1000);
    for (const mend of mends) await mend();
  }

  async #change(): Promise<void> {
    const api = this.#apis[0] as KrillApi;
    for (let change = 0; change < 4; change += 1) {
      await eventually(
        () => this.#writer.change(api),
        () => true,
        120_000,
      );
      // So that each has a serial of its own.
      await sleep(2000);
    }
    await this.#compare();
  }

  async #command(host: LabHost, line: string, isCure: boolean): Promise<boolean> {
    const argv = line.split(' ');
    const { code, stderr } = await this.#cluster.lab.tryExec(host, argv, { deadlineMs: 600_000 });
    const failure = code === 0 ? {} : { error: stderr.slice(-1000) };
    this.history.record({ kind: 'command', host, line, isCure, ...failure });
    return code === 0;
  }

  async #compare(): Promise<void> {
    const read = () => readFacts(this.#apis[0] as KrillApi);
    const { facts, payloads } = await eventually(read, Boolean, 120_000);
    this.history.record({ kind: 'listed', facts });
    this.#payloads = payloads;
    await this.#validators.compare(payloads);
  }
}
