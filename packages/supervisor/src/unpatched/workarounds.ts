import {
  capabilityNotes,
  type Fault,
  fault,
  type KrillCapabilities,
  messageOf,
  minuteMs,
  reissuePace,
} from '@krillmanager/core';
import {
  dropStrayLocks,
  issuingTasks,
  outdateManifests,
  runTasksNow,
} from '@krillmanager/krill-data';
import { findOwnPublishers } from '../publishers/own-publishers.ts';
import type { Supervision } from '../supervision.ts';
import { followManifests } from './same-second.ts';

interface Krill extends Pick<Supervision, 'paths' | 'api' | 'log'> {
  /** Krill has its own repository. */
  readonly publishes: boolean;
  readonly can: KrillCapabilities;
  /** Krill renews a manifest this long before it expires. */
  readonly renewalMs: number;
}

/** Krill deletes a snapshot when it writes the next one, so single failures are normal. */
const lastingFailures = 12;

/** Repairs from outside what our patches prevent, while a Krill without them runs. */
export class UnpatchedWorkarounds {
  readonly #krill: Krill;
  readonly #signal: AbortSignal;
  readonly #findRepeated: ReturnType<typeof followManifests>;
  #repeated = new Set<string>();
  #failure: { readonly why: string; readonly times: number } | null = null;

  /** @param signal aborts when Krill has exited, or the locks may be lost */
  constructor(krill: Krill, signal: AbortSignal) {
    this.#krill = krill;
    this.#signal = signal;
    this.#findRepeated = followManifests(krill.paths.data);
  }

  /** Never rejects. */
  async poll(): Promise<void> {
    const { can, publishes } = this.#krill;
    try {
      if (!can.leavesNoStrayLocks) await this.#dropLocks();
      if (!can.datesManifests && publishes) await this.#renewRepeated();
      this.#failure = null;
    } catch (error) {
      this.#failure = { why: messageOf(error), times: (this.#failure?.times ?? 0) + 1 };
    }
  }

  get findings(): { readonly faults: readonly Fault[]; readonly notes: readonly string[] } {
    const { why = '', times = 0 } = this.#failure ?? {};
    const what = `the supervisor cannot check Krill for the faults that patches prevent: ${why}`;
    const checkFault = fault('krill-unchecked', what, 'see "krillmanager logs krill"');
    return {
      faults: times < lastingFailures ? [] : [checkFault],
      notes: capabilityNotes(this.#krill.can),
    };
  }

  async #dropLocks(): Promise<void> {
    const count = await dropStrayLocks(this.#krill.paths.data);
    if (count > 0) this.#krill.log(`removed the locks of ${count} requests for unknown CAs`);
  }

  async #renewRepeated(): Promise<void> {
    const { api, paths, log, renewalMs } = this.#krill;
    this.#repeated = this.#repeated.union(await this.#findRepeated());
    if (this.#repeated.size === 0) return;
    const stats = await api.repositoryStats();
    const publishers = [...this.#repeated].map(
      (uri) => uri.slice(stats.rsync_base.length).split('/')[0],
    );
    const allCas = await api.cas();
    const caByPublisher = await findOwnPublishers(api, stats);
    const cas = [...caByPublisher]
      .filter(([name]) => publishers.includes(name))
      .map(([, ca]) => ca);
    for (const ca of cas) {
      log(`CA ${ca} reissues its manifest, because it may have the date of the one before`);
      await outdateManifests(paths.data, ca, { least: 0, renewalMs }, this.#signal);
    }
    this.#repeated.clear();
    // The task reads all CAs, and nothing is published meanwhile. It runs every five minutes anyway.
    if (cas.length === 0 || allCas.length > reissuePace.cas) return;
    const stopSignal = AbortSignal.any([this.#signal, AbortSignal.timeout(minuteMs)]);
    await runTasksNow(paths.data, [issuingTasks.cas], stopSignal);
  }
}
