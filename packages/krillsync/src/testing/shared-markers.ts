import type { Marker } from '../barrier/marker-directory.ts';
import type { MarkerExchange } from '../barrier/peer-barrier.ts';
import { peerBeatMs, peerPollMs } from '../limits.ts';
import type { VirtualTime } from './virtual-time.ts';

/** The shared directory of several nodes, in memory. Each node sees changes `lagMs` late. */
export class SharedMarkers {
  readonly files = new Map<string, Marker>();
  readonly #time: VirtualTime;
  readonly #lagMs: number;

  constructor(time: VirtualTime, lagMs = 0) {
    this.#time = time;
    this.#lagMs = lagMs;
  }

  exchange(): SharedExchange {
    return new SharedExchange(this.#time, this.files, this.#lagMs);
  }
}

/** The access of one node. It can hang, or end with the node. */
export class SharedExchange implements MarkerExchange {
  onScan: (markers: readonly Marker[]) => void = () => {};
  isHung = false;
  #isClosed = false;
  #announced: Omit<Marker, 'counter'> | undefined;
  #isWaiting = false;
  #polls = 0;
  #counter = Math.floor(Math.random() * 1e6);
  readonly #time: VirtualTime;
  readonly #files: Map<string, Marker>;
  readonly #lagMs: number;

  constructor(time: VirtualTime, files: Map<string, Marker>, lagMs: number) {
    this.#time = time;
    this.#files = files;
    this.#lagMs = lagMs;
    this.#beat();
    this.#poll();
  }

  announce(marker: Omit<Marker, 'counter'>): void {
    this.#announced = marker;
    this.#write();
  }

  setWaiting(isWaiting: boolean): void {
    this.#isWaiting = isWaiting;
    this.#poll();
  }

  close(): void {
    this.#isClosed = true;
  }

  #write(): void {
    if (this.isHung || this.#isClosed || !this.#announced) return;
    this.#counter += 1;
    this.#files.set(this.#announced.name, { ...this.#announced, counter: this.#counter });
  }

  #read(): void {
    const markers = [...this.#files.values()];
    this.#time.after(this.#lagMs, () => {
      if (!this.isHung && !this.#isClosed) this.onScan(markers);
    });
  }

  #beat(): void {
    this.#write();
    if (!this.#isClosed) this.#time.after(peerBeatMs, () => this.#beat());
  }

  #poll(): void {
    this.#polls += 1;
    const mine = this.#polls;
    this.#read();
    const ms = this.#isWaiting ? peerPollMs : peerBeatMs;
    this.#time.after(ms, () => {
      if (!this.#isClosed && mine === this.#polls) this.#poll();
    });
  }
}
