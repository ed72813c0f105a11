import { setTimeout as sleep } from 'node:timers/promises';
import type { LabHost } from '@krillmanager/testkit/lab';
import { seeded } from '@krillmanager/testkit/random';
import { eventually } from '@krillmanager/testkit/until';
import { addMirror } from '../harness/add-mirror.ts';
import type { Cluster } from '../harness/cluster.ts';
import { type Aftermath, awaitRecovery } from './await-recovery.ts';
import { checkHistory } from './checks/check-history.ts';
import { type Waits, waitsIn } from './checks/check-progress.ts';
import { failsWithinMs } from './checks/check-writers.ts';
import { startCallers } from './clients/callers.ts';
import { ChangeTimer, type TimedNode } from './clients/change-timer.ts';
import { type KrillApi, krillApi, readFacts } from './clients/krill-api.ts';
import { Reader } from './clients/reader.ts';
import { Validators } from './clients/validators.ts';
import { Writer } from './clients/writer.ts';
import { forbidsReturn, recordRepairs } from './faults/absence.ts';
import type { DrillFault } from './faults/faults.ts';
import { type Stage, strikeBriefly, strikeLasting } from './faults/strike-faults.ts';
import type { History, Violation } from './history.ts';
import { readSwarm } from './layout.ts';
import { followReadmissions, type RunRemedy } from './readmissions.ts';
import { confirmed, isDecision } from './remedies.ts';
import { KrillWitness } from './witnesses/krill-witness.ts';
import { watchShutOuts } from './witnesses/watch-shut-outs.ts';

const mirrorsRoundTripMs = 150;
/** A call that hangs is repeated at another node after this time. */
const timedCallMs = 20_000;
/** Rule 10 allows five minutes until `status` asks for a decision, and five after it. */
const minutesBesideAbsence = 12;

interface Setup {
  readonly seed: number;
  readonly history: History;
  readonly token: string;
  readonly id: string;
  readonly hasArbiter: boolean;
  readonly absent: LabHost | undefined;
}

export interface Round {
  readonly faults: readonly string[];
  /** From the end of the faults until `status` was healthy on all nodes. */
  readonly healthyAfterMs: number;
  /** The commands that `status` has named, and that were run. */
  readonly remedies: readonly string[];
  /** Only after a lasting fault. */
  readonly waits?: Waits;
}

/** Strikes a formed test bed with faults, while a writer changes it and readers and validators read it. */
export class Drill {
  readonly history: History;
  /** The rounds leave this host out. */
  absent: LabHost | undefined;
  readonly #cluster: Cluster;
  readonly #hosts: readonly LabHost[];
  readonly #setup: Setup;
  readonly #apis: ReadonlyMap<LabHost, KrillApi>;
  readonly #readers: ReadonlyMap<LabHost, Reader>;
  readonly #writer: Writer;
  readonly #validators: Validators;
  readonly #timer: ChangeTimer;
  readonly #timed: readonly TimedNode[];
  #payloads: readonly string[] = [];

  /**
   * @param options.mirrors running hosts that become distant mirrors. They are read, and never struck
   * @param options.absent the host that the first round takes away
   */
  static async open(
    cluster: Cluster,
    hosts: readonly LabHost[],
    seed: number,
    history: History,
    { mirrors = [], absent }: { mirrors?: readonly LabHost[]; absent?: LabHost | undefined } = {},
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
    const hasArbiter = await cluster.hasArbiter();
    return new Drill(cluster, hosts, mirrors, { seed, history, token, id, hasArbiter, absent });
  }

  private constructor(
    cluster: Cluster,
    hosts: readonly LabHost[],
    mirrors: readonly LabHost[],
    setup: Setup,
  ) {
    const { seed, history, token, absent } = setup;
    this.history = history;
    this.absent = absent;
    this.#cluster = cluster;
    this.#hosts = hosts;
    this.#setup = setup;
    this.#apis = new Map(hosts.map((host) => [host, krillApi(cluster, host, token)]));
    const serving = [...hosts, ...mirrors];
    this.#readers = new Map(serving.map((host) => [host, new Reader(cluster, host, history)]));
    this.#writer = new Writer(history, seeded(`writer ${seed}`));
    const fortHost = serving.findLast((host) => host !== absent) as LabHost;
    this.#validators = new Validators(cluster, serving, fortHost, history);
    this.#timer = new ChangeTimer(history);
    this.#timed = hosts.map((host) => ({
      host,
      api: krillApi(cluster, host, token, timedCallMs),
      reader: this.#readers.get(host) as Reader,
    }));
  }

  /** The requests to nodes that were up. */
  get requests(): number {
    return [...this.#readers.values()].reduce((sum, { requests }) => sum + requests, 0);
  }

  get #current(): readonly [LabHost, ...LabHost[]] {
    return this.#hosts.filter((host) => host !== this.absent) as [LabHost, ...LabHost[]];
  }

  #apiOf(host = this.#current[0]): KrillApi {
    return this.#apis.get(host) as KrillApi;
  }

  get violations(): readonly Violation[] {
    return checkHistory(this.history.entries);
  }

  /** Lets the faults strike and end. Then the cluster has to become healthy, with all its ROAs. */
  async round(faults: readonly DrillFault[], number = 1): Promise<Round> {
    const [cluster, hosts, { seed, id, hasArbiter }] = [this.#cluster, this.#current, this.#setup];
    const { absent } = this;
    // The host that is about to become absent may lead.
    const { leader, managers } = await readSwarm(cluster, this.#hosts);
    const witness = new KrillWitness((await cluster.lab.status()).cgroup);
    // Each round has its own numbers, so that it can be repeated alone.
    const random = seeded(`scenes ${seed} ${number}`);
    const stage: Stage = {
      cluster,
      hosts,
      witness,
      random,
      layout: { hasArbiter, managers, absent },
      history: this.history,
      readers: this.#readers,
      timer: this.#timer,
      timed: this.#timed.filter(({ host }) => host !== absent),
      change: () => this.#change(),
      command: (host, line) => this.#command(host, line, false),
    };
    const lasting = faults.find(({ lastsAt }) => lastsAt);
    const writes = !lasting && !faults.some(({ isAlone }) => isAlone);
    const stops: (() => Promise<unknown>)[] = [
      ...(writes ? [this.#writer.start(hosts.map((host) => this.#apiOf(host)))] : []),
      this.#validators.start(seeded(`validators ${this.history.entries.length}`), absent),
      watchShutOuts(cluster, { hosts, id }, this.history),
    ];
    const remedies: string[] = [];
    const runRemedy: RunRemedy = (host, line, problems) => {
      remedies.push(line);
      if (problems !== undefined) this.history.record({ kind: 'advised', problems });
      if (isDecision(line)) this.history.record({ kind: 'deciding' });
      return this.#command(host, confirmed(line, absent !== undefined), true);
    };
    const followReadmission = followReadmissions(cluster, this.history, runRemedy);
    const recovery = { cluster, hosts, runRemedy, followReadmission };
    try {
      const [first, other] = faults.filter(({ isSequel }) => !isSequel);
      if (first && first.name in failsWithinMs && !other && hosts.length >= 3 && !absent) {
        this.history.record({ kind: 'calling', leader });
        stops.push(await startCallers(cluster, hosts, this.history));
      }
      const waves = Map.groupBy(faults, ({ isSequel }) => isSequel).values();
      if (lasting) await strikeLasting(faults, stage, recovery);
      else for (const wave of waves) await strikeBriefly(wave, stage);
      const repairedAtMs = Date.now();
      const aftermaths: Aftermath[] = [...faults];
      if (absent) {
        const { remains, stop } = this.#timer.awaitPublishing(stage.timed);
        aftermaths.push({ remains, takesMinutes: minutesBesideAbsence });
        stops.push(stop);
      }
      const problems = await awaitRecovery(recovery, aftermaths, stage.layout);
      const healthyAfterMs = Date.now() - repairedAtMs;
      await Promise.all(stops.map((stop) => stop()));
      this.history.record({ kind: 'settled', problems });
      if (problems.length === 0) await this.#compare();
      if (this.#setup.absent) await recordRepairs(cluster, hosts[0], this.history);
      const waits = lasting && waitsIn(this.history.entries).at(-faults.length);
      return {
        faults: faults.map(({ name }) => name),
        healthyAfterMs,
        remedies,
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
    // FORT 1.5 may have skipped serials (docs/reference.md, "Deltas"). A later one repairs that.
    if (!(await this.#validators.fortFinds(this.#payloads))) {
      const api = this.#apiOf();
      await this.#writer.changeRoa(api, await api.get('cas/benchmark-0'));
      await this.#compare();
    }
    await this.#validators.compareSlowly(this.#payloads, this.#hosts);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#readers.values()].map((reader) => reader.stop()));
    await this.#validators.close();
  }

  async #change(): Promise<void> {
    const api = this.#apiOf();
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
    const { lab } = this.#cluster;
    const { code, stdout, stderr } = await lab.tryExec(host, argv, { timeoutMs: 600_000 });
    if (forbidsReturn(stdout + stderr)) this.history.record({ kind: 'brick-outdated' });
    const failure = code === 0 ? {} : { error: stderr.slice(-1000) };
    this.history.record({ kind: 'command', host, line, isRemedy, ...failure });
    return code === 0;
  }

  async #compare(): Promise<void> {
    const read = () => readFacts(this.#apiOf());
    const { facts, payloads } = await eventually(read, Boolean, 120_000);
    this.history.record({ kind: 'listed', facts });
    this.#payloads = payloads;
    await this.#validators.compare(payloads, this.absent);
  }
}
