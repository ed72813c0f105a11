import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LabHost } from '@krillmanager/testkit/lab';
import { hostOf, isAble, isOnTrial, ProcessFinder } from './processes.ts';
import { type TracedWrite, TracedWrites } from './traced-writes.ts';

/** A Krill of the cluster, from its first sighting until it could no longer act. */
export interface SeenKrill {
  readonly pid: number;
  readonly host: LabHost;
  readonly fromMs: number;
  /** Null while it is alive. */
  readonly untilMs: number | null;
}

export interface Testimony {
  readonly krills: readonly SeenKrill[];
  /**
   * How often two Krills could act at once. A killed Krill and a Krill on a frozen host cannot act.
   */
  readonly two: number;
  readonly polls: number;
  readonly writes: readonly TracedWrite[];
  /** Writes of a Krill that came after the first write of its successor. */
  readonly late: readonly TracedWrite[];
}

const pollIntervalMs = 100;

/**
 * Watches every Krill of a lab from outside. It checks ten times a second which ones are alive, and
 * records their writes on the volume with strace. All hosts share this machine's clock.
 */
export class KrillWitness {
  readonly #cgroup: string;
  readonly #directory = mkdtempSync(join(tmpdir(), 'witness-'));
  readonly #finder = new ProcessFinder('krill');
  readonly #seen = new Map<number, SeenKrill>();
  readonly #traces: TracedWrites[] = [];
  readonly #timer: NodeJS.Timeout;
  readonly #frozen = new Set<LabHost>();
  #two = 0;
  #polls = 0;

  /** @param cgroup that of the lab */
  constructor(cgroup: string) {
    this.#cgroup = cgroup;
    this.#poll();
    this.#timer = setInterval(() => this.#poll(), pollIntervalMs);
  }

  /** After a thaw, the supervisor needs a moment to end its Krill. That Krill must write nothing. */
  frozen(host: LabHost, is: boolean): void {
    if (is) this.#frozen.add(host);
    else setTimeout(() => this.#frozen.delete(host), 3000);
  }

  /** The live Krill. Null if there is none. */
  get living(): SeenKrill | null {
    const living = [...this.#seen.values()].filter(({ untilMs }) => untilMs === null);
    return living.find(({ host }) => !this.#frozen.has(host)) ?? null;
  }

  testify(): Testimony {
    const krills = [...this.#seen.values()];
    const writes = this.#traces.flatMap((trace) => trace.read()).sort((a, b) => a.at - b.at);
    return { krills, two: this.#two, polls: this.#polls, writes, late: lateWrites(writes) };
  }

  stop(): void {
    clearInterval(this.#timer);
    for (const trace of this.#traces) trace.stop();
    rmSync(this.#directory, { recursive: true });
  }

  #poll(): void {
    const now = Date.now();
    for (const pid of this.#finder.poll()) this.#meet(pid, now);
    for (const krill of this.#seen.values()) {
      if (krill.untilMs === null && !isAble(krill.pid)) {
        this.#seen.set(krill.pid, { ...krill, untilMs: now });
      }
    }
    const able = [...this.#seen.values()].filter(
      ({ untilMs, host }) => untilMs === null && !this.#frozen.has(host),
    );
    this.#polls += 1;
    if (able.length > 1) this.#two += 1;
  }

  #meet(pid: number, fromMs: number): void {
    const host = hostOf(pid, this.#cgroup);
    if (host === undefined || this.#seen.has(pid) || isOnTrial(pid)) return;
    this.#seen.set(pid, { pid, host, fromMs, untilMs: null });
    this.#traces.push(new TracedWrites(pid, join(this.#directory, String(pid))));
  }
}

function lateWrites(writes: readonly TracedWrite[]): readonly TracedWrite[] {
  const firstOf = new Map<number, number>();
  for (const { pid, at } of writes) if (!firstOf.has(pid)) firstOf.set(pid, at);
  return writes.filter(({ pid, at }) =>
    [...firstOf].some(
      ([other, first]) => other !== pid && first > (firstOf.get(pid) ?? 0) && at > first,
    ),
  );
}
