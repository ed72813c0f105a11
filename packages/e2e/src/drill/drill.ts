import { setTimeout as sleep } from 'node:timers/promises';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { type Random, seeded } from '@krillmanager/testkit/random';
import { eventually } from '@krillmanager/testkit/until';
import { addMirror } from '../harness/add-mirror.ts';
import type { Cluster } from '../harness/cluster.ts';
import { awaitRecovery, longestBackoffMs } from './await-recovery.ts';
import { startCallers } from './callers.ts';
import { ChangeTimer, type TimedNode } from './change-timer.ts';
import { checkHistory } from './check-history.ts';
import { type Waits, waitsIn } from './check-progress.ts';
import { failsWithinMs } from './check-writers.ts';
import type { Fault, Roles, Scene } from './faults.ts';
import type { History, Violation } from './history.ts';
import { type KrillApi, krillApi, readFacts } from './krill-api.ts';
import { KrillWitness } from './krill-witness.ts';
import { Reader } from './reader.ts';
import { Validators } from './validators.ts';
import { watchShutOuts } from './watch-shut-outs.ts';
import { Writer } from './writer.ts';

const mirrorsRoundTripMs = 150;
/** Long enough for content to become older than rule 8 allows. */
const lastingMinutes = 4.25;
const relapseMinutes = 1;
/** They tell how long a change takes without the fault. */
const changesBefore = 6;
/** A call that hangs is repeated at another node after this time. */
const timedCallMs = 20_000;

export interface Round {
  readonly faults: readonly string[];
  /** From the end of the faults until `status` was healthy on all nodes. */
  readonly wellAfterMs: number;
  /** The commands that `status` has named, and that were run. */
  readonly cures: readonly string[];
  /** Only after a lasting fault. */
  readonly waits?: Waits;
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
  readonly #timer: ChangeTimer;
  readonly #timed: readonly TimedNode[];
  readonly #id: string;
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
    const [token, { id }] = [await cluster.adminToken(), (await cluster.status('h1')).cluster];
    return new Drill(cluster, hosts, mirrors, { seed, history, token, id });
  }

  private constructor(
    cluster: Cluster,
    hosts: readonly LabHost[],
    mirrors: readonly LabHost[],
    { seed, history, token, id }: { seed: number; history: History; token: string; id: string },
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
    this.#timer = new ChangeTimer(history);
    this.#timed = hosts.map((host) => ({
      host,
      api: krillApi(cluster, host, token, timedCallMs),
      reader: this.#readers.get(host) as Reader,
    }));
    this.#id = id;
  }

  /** The requests to nodes that were up. */
  get requests(): number {
    return [...this.#readers.values()].reduce((sum, { requests }) => sum + requests, 0);
  }

  get violations(): readonly Violation[] {
    return checkHistory(this.history.entries);
  }

  /** Lets the faults strike and end. Then the cluster has to become healthy, with all its ROAs. */
  async round(faults: readonly Fault[]): Promise<Round> {
    const witness = new KrillWitness((await this.#cluster.lab.status()).cgroup);
    const lasting = faults.find(({ lastsAt }) => lastsAt);
    const writes = !lasting && !faults.some(({ isAlone }) => isAlone);
    const stops: (() => Promise<unknown>)[] = [
      ...(writes ? [this.#writer.start()] : []),
      this.#validators.start(seeded(`validators ${this.history.entries.length}`)),
      watchShutOuts(this.#cluster, { hosts: this.#hosts, id: this.#id }, this.history),
    ];
    const remedies: string[] = [];
    try {
      const [first, other] = faults.filter(({ isSequel }) => !isSequel);
      if (first && first.name in failsWithinMs && !other && this.#hosts.length >= 3) {
        this.history.record({ kind: 'calling', leader: await this.#leader() });
        stops.push(await startCallers(this.#cluster, this.#hosts, this.history));
      }
      const waves = Map.groupBy(faults, ({ isSequel }) => isSequel).values();
      if (lasting) await this.#strikeLasting(faults, witness);
      else for (const wave of waves) await this.#strike(wave, witness);
      const repairedAtMs = Date.now();
      const problems = await awaitRecovery(this.#cluster, this.#hosts, faults, (host, line) => {
        remedies.push(line);
        return this.#command(host, /init|accept/.test(line) ? `${line} --yes` : line, true);
      });
      const wellAfterMs = Date.now() - repairedAtMs;
      await Promise.all(stops.map((stop) => stop()));
      this.history.record({ kind: 'settled', problems });
      if (problems.length === 0) await this.#compare();
      const waits = lasting && waitsIn(this.history.entries).at(-faults.length);
      return {
        faults: faults.map(({ name }) => name),
        wellAfterMs,
        cures: remedies,
        ...(waits && { waits }),
      };
    } finally {
      await Promise.all(stops.map((stop) => stop()));
      const { two, late } = witness.testify();
      witness.stop();
      const calls = late.map(({ line }) => line);
      this.history.record({ kind: 'krills', two, late: late.length, calls });
    }
  }

  /** Validators over rsync, and the one that keeps running, have to follow, too. */
  async finish(): Promise<void> {
    // FORT 1.5 may have skipped serials (docs/serving.md). A later one repairs that.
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
    const repairs: (() => Promise<void>)[] = [];
    for (const fault of faults) {
      await sleep(random.between(1000, 6000));
      const shuffled = random.shuffle(this.#hosts);
      // Most can go wrong where Krill runs.
      const first = random.happens(0.3) ? [krill] : [];
      repairs.unshift(await this.#begin(fault, [...first, ...shuffled], { krill }, witness));
    }
    // Some faults end before the cluster notices them, and some after Krill has moved.
    await sleep(random.pick([1, 4, 8, 15, 25, 40]) * 1000);
    for (const repair of repairs) await repair();
  }

  /** @param faults one, and maybe its relapse */
  async #strikeLasting(faults: readonly Fault[], witness: KrillWitness): Promise<void> {
    const fault = faults[0] as Fault;
    await this.#timer.run(this.#timed, (done) => done >= changesBefore);
    const [krill, leader] = [witness.living?.host ?? 'h1', await this.#leader()];
    const others = this.#random.shuffle(this.#hosts).filter((host) => host !== krill);
    const [next, other] = new Set([...(leader === krill ? [] : [leader]), ...others]);
    const roles = { krill, leader: next, other } as Roles;
    const struck = (fault.lastsAt ?? []).map((role) => roles[role]);
    const healthy = this.#timed.filter(({ host }) => !(fault.sparesHost && struck.includes(host)));
    for (const { isSequel, lastsMinutes = lastingMinutes } of faults) {
      if (isSequel) await this.#awaitReadmission(healthy[0]?.host ?? 'h1');
      const leading = { krill, leader: isSequel ? await this.#leader() : leader };
      const repair = await this.#begin(fault, [...struck, ...this.#hosts], leading, witness);
      const endMs = Date.now() + (isSequel ? relapseMinutes : lastsMinutes) * minuteMs;
      await this.#timer.run(healthy, () => Date.now() > endMs).finally(repair);
    }
  }

  async #awaitReadmission(host: LabHost): Promise<void> {
    await eventually(
      () => this.#cluster.status(host),
      ({ faults = [] }) => !faults.some(({ what }) => what.includes('shut out')),
      longestBackoffMs + 2 * minuteMs,
    );
    await sleep(this.#random.between(0, 12_000));
  }

  async #leader(): Promise<LabHost> {
    const argv = ['docker', 'node', 'ls', '--format', '{{.ManagerStatus}} {{.Hostname}}'];
    const ask = async () => {
      const all = await Promise.all(
        this.#hosts.map((each) => this.#cluster.lab.tryExec(each, argv)),
      );
      return /^Leader (h\d+)/m.exec(all.map(({ stdout }) => stdout).join('\n'))?.[1];
    };
    return (await eventually(ask, Boolean, minuteMs)) as LabHost;
  }

  /** @param order the fault strikes the first hosts @returns a function that ends it */
  async #begin(
    { name, strikes = 1, endsServing, strike }: Fault,
    order: readonly LabHost[],
    { krill, ...leading }: { readonly krill: LabHost; readonly leader?: LabHost },
    witness: KrillWitness,
  ): Promise<() => Promise<void>> {
    const hosts = [...new Set(order)];
    const struck = strikes === 'all' ? hosts : hosts.slice(0, strikes);
    const excuses = endsServing ? struck.map((host) => this.#readers.get(host)?.excuse()) : [];
    this.history.record({ kind: 'struck', fault: name, hosts: struck, ...leading });
    const repair = await strike({
      cluster: this.#cluster,
      random: this.#random,
      history: this.history,
      hosts: hosts as unknown as Scene['hosts'],
      krill,
      change: () => this.#change(),
      frozen: (host, is) => witness.frozen(host, is),
      command: (host, line) => this.#command(host, line, false),
    });
    return async () => {
      await repair?.();
      this.history.record({ kind: 'repaired', fault: name, hosts: struck });
      for (const end of excuses) end?.();
    };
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

  async #command(host: LabHost, line: string, isRemedy: boolean): Promise<boolean> {
    const argv = line.split(' ');
    const { code, stderr } = await this.#cluster.lab.tryExec(host, argv, { timeoutMs: 600_000 });
    const failure = code === 0 ? {} : { error: stderr.slice(-1000) };
    this.history.record({ kind: 'command', host, line, isRemedy, ...failure });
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
