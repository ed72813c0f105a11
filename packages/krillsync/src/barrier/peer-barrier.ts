import type { Version } from '@krillmanager/rrdp/rrdp-root';
import type { HeldVersion } from '../checks/hold-record.ts';
import type { Log } from '../command/log.ts';
import { Superseded } from '../krillsync-error.ts';
import { peerEagerPollMs, peerLiveMs, peerPollMs } from '../limits.ts';
import type { Barrier, BarrierReport, Proposal, Wait } from './barrier.ts';
import type { Marker, Scan } from './marker-directory.ts';
import { peerBoard } from './peer-board.ts';

/** Each node writes a marker with the version that it is ready to serve, and reads all markers. This may hang. */
export interface MarkerExchange {
  announce(marker: Omit<Marker, 'counter'>): void;
  /** Polls more often while a version waits. */
  setWaiting(isWaiting: boolean): void;
  /** Called after each check. `sharedName` is our name if another server also uses it. */
  onScan: (markers: readonly Marker[], sharedName?: string, listed?: Scan['listed']) => void;
  /** The accepted version of the last check. */
  readonly accepted?: HeldVersion | undefined;
  /** The awaited version of the last check. */
  readonly awaited?: Version | undefined;
  close(): void;
}

export interface BarrierClock {
  /** Milliseconds of a monotonic clock. */
  now(): number;
  sleep(ms: number, stop: AbortSignal): Promise<void>;
}

export interface PeerBarrierOptions {
  readonly name: string;
  /** Creates a new name that no other server has. */
  readonly newName: () => string;
  /** Milliseconds. */
  readonly timeoutMs: number;
  readonly exchange: MarkerExchange;
  readonly clock: BarrierClock;
  readonly log: Log;
}

/**
 * Waits until every live node has the same version in place, or until the deadline. After the
 * deadline it continues alone and counts that. It does not wait again for the late nodes until they
 * have caught up. Only our own clock ends the wait, so a hanging exchange cannot block it.
 */
export class PeerBarrier implements Barrier {
  readonly #options: PeerBarrierOptions;
  readonly #board = peerBoard(peerLiveMs);
  #announced: Omit<Marker, 'counter'>;
  #scannedAt = -Infinity;
  #aloneCount = 0;
  #supersededCount = 0;
  #waitedSeconds = 0;
  /** When the wait began. A version that replaces a dropped one does not extend the wait. */
  #waitBeganAt = -Infinity;

  constructor(options: PeerBarrierOptions) {
    this.#options = options;
    const { exchange, name, clock } = options;
    exchange.onScan = (markers, sharedName, listed) => {
      this.#scannedAt = clock.now();
      if (sharedName === this.#announced.name) this.#rename();
      const others = markers.filter((marker) => marker.name !== this.#announced.name);
      this.#board.observe(others, clock.now(), listed);
    };
    this.#announced = { name, staged: null, time: 0 };
    exchange.announce(this.#announced);
  }

  async staged(ownProposal: Proposal, wait: Wait): Promise<number> {
    const { exchange, clock, timeoutMs } = this.#options;
    // One more second, so that the time still holds when all nodes have heard of it.
    const proposal = { ...ownProposal, time: Math.max(ownProposal.time, wait.earliest() + 1) };
    this.#announce(proposal);
    // Continue the wait of a superseded version, unless that wait is long over.
    if (clock.now() - this.#waitBeganAt >= 2 * timeoutMs) this.#waitBeganAt = clock.now();
    exchange.setWaiting(true);
    try {
      await this.#waitForPeers(proposal, wait, this.#waitBeganAt + timeoutMs);
    } finally {
      exchange.setWaiting(false);
    }
    this.#waitedSeconds = (clock.now() - this.#waitBeganAt) / 1000;
    this.#waitBeganAt = -Infinity;
    this.#countAlone(proposal);
    return Math.max(this.agreedTime(proposal), wait.earliest());
  }

  agreedTime(proposal: Proposal): number {
    return this.#board.agreedTime(proposal, Date.now() / 1000);
  }

  shown(proposal: Proposal): void {
    this.#announce(proposal);
  }

  report(): BarrierReport {
    const peers = this.#board.live(this.#options.clock.now()).length;
    const name = this.#isScanStale() ? undefined : this.#announced.name;
    return {
      name,
      peers,
      alone: this.#aloneCount,
      superseded: this.#supersededCount,
      waited: this.#waitedSeconds,
    };
  }

  accepted(): HeldVersion | undefined {
    return this.#options.exchange.accepted;
  }

  awaited(): Version | undefined {
    return this.#options.exchange.awaited;
  }

  news(): string {
    const { staged, time } = this.#announced;
    const isLater = staged !== null && this.agreedTime({ ...staged, time }) > time;
    return JSON.stringify([this.accepted(), this.awaited(), isLater && time]);
  }

  close(): void {
    this.#options.exchange.close();
  }

  async #waitForPeers(
    proposal: Proposal,
    { stop, hasMoved }: Wait,
    deadlineMs: number,
  ): Promise<void> {
    const { clock, log } = this.#options;
    for (;;) {
      const { newer, missing } = this.#board.stage(proposal, clock.now());
      const hasScanned = this.#scannedAt > -Infinity;
      if (hasScanned && !newer && missing.length === 0) return;
      if (clock.now() >= deadlineMs) {
        if (!newer) this.#board.stopWaitingFor(missing);
        return;
      }
      if (newer && (await withTimeout(hasMoved(), deadlineMs - clock.now(), clock, stop))) {
        this.#supersededCount += 1;
        const { session, serial } = proposal;
        log.debug('dropped for a newer version', { session, serial, newer: newer.serial });
        throw new Superseded(`another node has serial ${newer.serial} already`);
      }
      // Without a newer version, a round only compares what is in memory.
      await clock.sleep(newer ? peerPollMs : peerEagerPollMs / 4, stop);
    }
  }

  #announce({ session, serial, time }: Proposal): void {
    this.#announced = { ...this.#announced, staged: { session, serial }, time };
    this.#options.exchange.announce(this.#announced);
  }

  /** Changes our name, because two servers with the same name would never wait for each other. */
  #rename(): void {
    const { exchange, log, newName } = this.#options;
    const { name: shared } = this.#announced;
    const name = newName();
    const likelyCause = 'after a copy of the state directory, or with the same --barrier-name';
    log.warn(`another server has the name ${shared} at the barrier, ${likelyCause}`, {
      newName: name,
    });
    this.#announced = { ...this.#announced, name };
    exchange.announce(this.#announced);
  }

  /** If no marker was read for some time, no other node is known to be alive. */
  #isScanStale(): boolean {
    return this.#options.clock.now() - this.#scannedAt >= peerLiveMs;
  }

  #countAlone(proposal: Proposal): void {
    const { clock, log } = this.#options;
    const laggingNodes = this.#isScanStale() ? ['all'] : this.#board.lacking(proposal, clock.now());
    if (laggingNodes.length === 0) return;
    this.#aloneCount += 1;
    log.warn('going on without other nodes', { serial: proposal.serial, without: laggingNodes });
  }
}

/** False if the answer takes too long: reading the source may hang too. */
async function withTimeout(
  answer: Promise<boolean>,
  ms: number,
  clock: BarrierClock,
  stop: AbortSignal,
): Promise<boolean> {
  const stopper = new AbortController();
  const signal = AbortSignal.any([stop, stopper.signal]);
  const timeout = clock.sleep(ms, signal).then(() => false);
  try {
    return await Promise.race([answer, timeout]);
  } catch {
    return false;
  } finally {
    stopper.abort();
  }
}
