import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  allNodesWereDown,
  budgetFault,
  count,
  durationText,
  type Fault,
  fault,
  hasClockJumped,
  messageOf,
  minuteMs,
  type ReissueRecord,
  reissueOrderSchema,
  reissuePace,
} from '@krillmanager/core';
import { advanceTasks, readSchedulersTime } from '@krillmanager/krill-data';
import { actionsOf } from '../actions.ts';
import { leaveSession } from '../leave-session.ts';
import { lateChecks } from '../policy.ts';
import { readVolumeRecord } from '../records.ts';
import type { Supervision } from '../supervision.ts';
import { clockOffsetMs, isSynchronised } from './clock.ts';
import { anchor, type ReissueCas } from './reissue-cas.ts';
import { readReissue, writeReissue } from './reissue-record.ts';

/** The clocks of two nodes may differ this much. */
const toleratedMs = minuteMs;
/**
 * Relying parties also want a later thisUpdate, and Krill dates it back by five minutes. So they may
 * refuse the first round.
 */
const repeatAfterMs = 5 * minuteMs + 10_000;
/** An operator's order to reissue confirms that the clock is right, but only for this long. */
const confirmsForMs = 5 * minuteMs;

const retriesPerPoll = 5;

interface Krill extends Pick<Supervision, 'paths' | 'api' | 'log'> {
  /** Krill has its own repository. */
  readonly publishes: boolean;
  readonly reissue: ReissueCas;
}

interface Round {
  readonly remainingCas: Set<string>;
  readonly isRepeat: boolean;
  /** When the next batch of CAs is due, by the monotonic clock. */
  dueMs: number;
}

/**
 * Lets all CAs reissue after Krill's data or the clock may have gone back (docs/adr/0035). A round reissues
 * each CA once, and is repeated after `repeatAfterMs`. An order is an operator's `krillmanager reissue`.
 *
 * Invariant: nothing is signed while the clock may be wrong. The next Krill restarts an interrupted reissue.
 */
export class Reissuer {
  readonly #krill: Krill;
  readonly #signal: AbortSignal;
  #record: ReissueRecord = { because: null, order: null };
  #isLoaded = false;
  #round: Round | null = null;
  /** The last order seen. If it confirmed the clock, `offsetMs` is the wall clock minus the monotonic clock then. */
  #order: { readonly id: string; readonly offsetMs: number | null } | null = null;
  /** The CAs whose reissue has failed. They are retried at each poll, beside the round. */
  readonly #failedCas = new Set<string>();
  /** The session that Krill was told to leave, as long as it has not answered. */
  #sessionToLeave: string | null = null;
  /** How far the times in Krill's data are ahead of the clock. That shows a clock that was set back. */
  #aheadMs = 0;
  #isClockUntrusted = false;
  #isOverBudget = false;
  #failure: { readonly why: string; readonly times: number } | null = null;

  /** @param signal aborts when Krill has exited */
  constructor(krill: Krill, signal: AbortSignal) {
    this.#krill = krill;
    this.#signal = signal;
  }

  /** Polls until Krill exits. Never rejects. */
  async run(everyMs: number): Promise<void> {
    while (!this.#signal.aborted) {
      await this.poll();
      await pause(everyMs, undefined, { signal: this.#signal }).catch(() => undefined);
    }
  }

  /** @param nowMs monotonic */
  async poll(nowMs = performance.now()): Promise<void> {
    try {
      await this.#advance(nowMs);
    } catch (error) {
      this.#failure = { why: messageOf(error), times: (this.#failure?.times ?? 0) + 1 };
    }
  }

  get findings(): { readonly faults: readonly Fault[]; readonly notes: readonly string[] } {
    const { because } = this.#record;
    if (because === null) return { faults: [], notes: [] };
    if (this.#isOverBudget) return { faults: [budgetFault('session-reset')], notes: [] };
    if (this.#isClockUntrusted)
      return describeClockWait(because, this.#explain(because), this.#aheadMs);
    const { why = '', times = 0 } = this.#failure ?? {};
    const backlog = this.#round?.isRepeat === false ? this.#round.remainingCas.size : 0;
    return {
      faults:
        times < lateChecks ? [] : [fault('reissue-fails', why, 'see "krillmanager logs krill"')],
      notes: backlog === 0 ? [] : [`Krill reissues its manifests: ${count(backlog, 'CA')} to go`],
    };
  }

  async #advance(nowMs: number): Promise<void> {
    const { paths, api, publishes } = this.#krill;
    if (!this.#isLoaded) [this.#record, this.#isLoaded] = [await readReissue(paths), true];
    await this.#takeOrder();
    const stats = publishes ? await api.repositoryStats() : null;
    const serialAheadMs = stats === null ? 0 : Date.parse(stats.last_update) - Date.now();
    this.#aheadMs = Math.max(serialAheadMs, (await readSchedulersTime(paths.data)) - Date.now());
    if (this.#aheadMs > toleratedMs) await this.#requireReissue('clock');
    const { because } = this.#record;
    if (because === null) {
      this.#failure = null;
      return;
    }
    const isTrusted = await this.#trustsClock();
    const isDue = stats !== null && this.#needsSession(isTrusted, serialAheadMs);
    if (isDue && !(await this.#beginSession(stats.session, because))) return;
    [this.#sessionToLeave, this.#isOverBudget] = [null, false];
    if (isTrusted) await this.#advanceRound(because, nowMs);
  }

  async #advanceRound(because: Reason, nowMs: number): Promise<void> {
    const { paths } = this.#krill;
    if (this.#round === null) {
      const actions = actionsOf(this.#krill);
      actions.record('reissue', `reissuing all manifests: ${this.#explain(because)}`);
      if (this.#aheadMs > toleratedMs) await advanceTasks(paths.data, this.#aheadMs, Date.now());
      this.#round = { remainingCas: await this.#listCas(), isRepeat: false, dueMs: nowMs };
    }
    await this.#continueRound(this.#round, nowMs);
  }

  #needsSession(trustsClock: boolean, serialAheadMs: number): boolean {
    // Krill makes no serial before the time of its last one, except in a new session.
    if (!trustsClock) return this.#record.needsSession === true && this.#aheadMs <= toleratedMs;
    if (this.#record.needsSession) return true;
    return this.#round === null && (this.#isOrdered || serialAheadMs > toleratedMs);
  }

  /**
   * The new session comes before the reissue. A Krill without our patches may lose files if it makes a
   * serial at the same moment, and the serials of the reissue replace them.
   * @returns whether it has begun
   */
  async #beginSession(current: string, because: Reason): Promise<boolean> {
    this.#sessionToLeave ??= current;
    const end = {
      session: this.#sessionToLeave,
      because: this.#explain(because),
      isOrdered: this.#isOrdered,
    };
    const outcome = await leaveSession(this.#krill, end);
    this.#isOverBudget = outcome === 'over-budget';
    if (outcome === 'left') await this.#store({ needsSession: false });
    return outcome === 'left';
  }

  #explain(because: Reason): string {
    return (because === 'boot' && this.#record.doubt) || reasons[because];
  }

  get #isOrdered(): boolean {
    return this.#order !== null && this.#order.id !== this.#record.order;
  }

  async #takeOrder(): Promise<void> {
    const order = await readVolumeRecord(this.#krill.paths.reissueOrder, reissueOrderSchema).catch(
      () => null,
    );
    if (order === null || order.id === (this.#order?.id ?? this.#record.order)) return;
    await this.#requireReissue('order');
    const confirmsClock = Math.abs(Date.now() - order.atMs) < confirmsForMs;
    this.#order = { id: order.id, offsetMs: confirmsClock ? clockOffsetMs() : null };
  }

  async #requireReissue(because: Reason): Promise<void> {
    this.#round = null;
    await this.#store({ because });
  }

  async #trustsClock(): Promise<boolean> {
    const confirmedOffsetMs = this.#order?.offsetMs ?? null;
    const isConfirmed =
      confirmedOffsetMs !== null && !hasClockJumped(clockOffsetMs(), confirmedOffsetMs);
    this.#isClockUntrusted = !isConfirmed && !(await isSynchronised(this.#krill.paths));
    return !this.#isClockUntrusted;
  }

  async #continueRound(round: Round, nowMs: number): Promise<void> {
    const [current, beganMs] = [await this.#listCas(), performance.now()];
    const dueCas = nowMs < round.dueMs ? [] : [...round.remainingCas].slice(0, reissuePace.cas);
    const batch = new Set([...dueCas, ...[...this.#failedCas].slice(0, retriesPerPoll)]);
    const errors = await this.#reissue([...batch.intersection(current)], round);
    for (const ca of dueCas) round.remainingCas.delete(ca);
    for (const ca of batch) this.#failedCas.delete(ca);
    for (const ca of errors.keys()) this.#failedCas.add(ca);
    if (dueCas.length > 0) round.dueMs = nowMs + reissuePace.everyMs;
    if (this.#order !== null) await this.#store({ order: this.#order.id });
    if (round.remainingCas.size === 0 && !round.isRepeat) {
      const dueMs = nowMs + (performance.now() - beganMs) + repeatAfterMs;
      this.#round = { remainingCas: current, isRepeat: true, dueMs };
    } else if (round.remainingCas.size + this.#failedCas.size === 0) {
      const { doubt: _, ...withoutDoubt } = this.#record;
      await this.#store({ because: null }, withoutDoubt);
      this.#round = null;
      this.#krill.log('all manifests are reissued');
    }
    if (errors.size > 0) throw errors.values().next().value;
    this.#failure = null;
  }

  async #reissue(cas: readonly string[], { isRepeat }: Round) {
    const { api, reissue } = this.#krill;
    const requireClock = async (): Promise<void> => {
      if (!(await this.#trustsClock())) throw new Error('the clock has jumped');
    };
    const errors = new Map(cas.length === 0 ? [] : await reissue(cas, requireClock));
    if (this.#record.because === 'boot' || isRepeat) return errors;
    // The CAs' own certificates may be postdated, too, so they contact their parents.
    for (const ca of cas.filter((each) => each !== anchor && !errors.has(each)))
      await api.sync(ca, 'parents').catch((error: unknown) => errors.set(ca, error));
    return errors;
  }

  async #listCas(): Promise<Set<string>> {
    return new Set([anchor, ...(await this.#krill.api.cas())]);
  }

  async #store(change: Partial<ReissueRecord>, base = this.#record): Promise<void> {
    const record = { ...base, ...change };
    if (isDeepStrictEqual(record, this.#record)) return;
    await writeReissue(this.#krill.paths, record, this.#signal);
    this.#record = record;
  }
}

type Reason = NonNullable<ReissueRecord['because']>;

const reasons: Readonly<Record<Reason, string>> = {
  boot: allNodesWereDown,
  clock: "the clock was behind Krill's data",
  order: 'the operator has asked for it',
};

/** After a reboot, the wait is a note and not a fault, because the data has seldom been reverted. */
function describeClockWait(because: Reason, reason: string, aheadMs: number): Reissuer['findings'] {
  const why =
    aheadMs > toleratedMs ? `the clock is ${durationText(aheadMs)} behind Krill's data` : reason;
  const what = `a reissue of all manifests is due, because ${why}. It waits for a synchronised clock`;
  const remedy = 'see "timedatectl". If the clock is right, run "krillmanager reissue"';
  return because !== 'boot'
    ? { faults: [fault('clock-behind', what, remedy)], notes: [] }
    : { faults: [], notes: [`${what}; ${remedy}`] };
}
