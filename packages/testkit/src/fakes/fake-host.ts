import { type Clock, type Ip, UserError } from '@krillmanager/core';
import { FakeTls } from './fake-tls.ts';

/** One machine: what its daemons share, and what survives a power loss. */
export class FakeHost {
  readonly ip: Ip;
  readonly clock: Clock;
  readonly images = new Set<string>();
  /** The images in each archive, by the archive's path. */
  readonly archives = new Map<string, readonly string[]>();
  /** Directories that exist for a bind mount. Undefined: all. */
  directories: { has(path: string): boolean } | undefined;
  /** Machines that it can reach by our names for them. Undefined: all. */
  names: { has(ip: Ip): boolean } | undefined;
  readonly tls = new FakeTls();
  #up = true;
  /** Milliseconds since the epoch. */
  upSinceMs: number;

  constructor(ip: Ip, clock: Clock) {
    this.ip = ip;
    this.clock = clock;
    this.upSinceMs = clock.now();
  }

  /** Whether it can reach a machine by its name. */
  knows(ip: Ip): boolean {
    return this.names?.has(ip) ?? true;
  }

  get up(): boolean {
    return this.#up;
  }

  powerOff(): void {
    this.#up = false;
  }

  powerOn(): void {
    this.#up = true;
    this.upSinceMs = this.clock.now();
  }

  /** @throws UserError if the machine is off, like every call to one of its daemons. */
  answer(what: string): void {
    if (!this.#up) throw new UserError(`${what}: ${this.ip} does not answer`);
  }
}
