import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { isSea } from 'node:sea';
import { fileURLToPath } from 'node:url';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import type { HeldVersion } from '../checks/hold-record.ts';
import type { Log } from '../command/log.ts';
import { markersHangMs, markersHungMaxCount, markersStartMs } from '../limits.ts';
import type { MarkerRequest, Report } from './marker-child.ts';
import type { MarkerExchange } from './peer-barrier.ts';

export interface MarkerProcessOptions {
  readonly dir: string;
  readonly peersFile?: string | undefined;
  /** Used only with `peersFile`. Without a peer list, markers change every second anyway. */
  readonly hintFile?: string | undefined;
  readonly log: Log;
  /** For tests: a program that takes requests and returns reports, with its arguments. */
  readonly argv?: readonly [string, ...string[]];
}

/**
 * Exchanges markers through a child process (runMarkerChild). If the child stops reporting, it
 * hangs in the file system. Then it is abandoned and another one starts, but only a few may hang at
 * the same time.
 */
export class MarkerProcess implements MarkerExchange {
  onScan: MarkerExchange['onScan'] = () => {};
  accepted: HeldVersion | undefined;
  awaited: Version | undefined;
  readonly #options: MarkerProcessOptions;
  readonly #hung = new Set<ChildProcess>();
  readonly #watchdog: NodeJS.Timeout;
  #child: ChildProcess | undefined;
  #request: MarkerRequest | undefined;
  /** The child counts as hung if it has not reported again by this time. */
  #reportDueAt = 0;
  #failure: string | undefined;

  constructor(options: MarkerProcessOptions) {
    this.#options = options;
    this.#watchdog = setInterval(() => this.#watch(), 1000).unref();
    this.#start();
  }

  announce(marker: MarkerRequest['marker']): void {
    this.#send({ marker, isWaiting: this.#request?.isWaiting ?? false });
  }

  setWaiting(isWaiting: boolean): void {
    if (this.#request && this.#request.isWaiting !== isWaiting)
      this.#send({ ...this.#request, isWaiting });
  }

  close(): void {
    clearInterval(this.#watchdog);
    this.#child?.kill('SIGKILL');
    this.#child = undefined;
  }

  #send(request: MarkerRequest): void {
    this.#request = request;
    this.#child?.stdin?.write(`${JSON.stringify(request)}\n`);
  }

  #start(): void {
    const [program, ...args] = this.#options.argv ?? this.#ownCommand();
    const child = spawn(program, args, {
      argv0: 'krillsync',
      cwd: '/',
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#child = child;
    this.#reportDueAt = performance.now() + markersStartMs;
    child.once('exit', () => {
      this.#hung.delete(child);
      if (child === this.#child) this.#child = undefined;
    });
    child.once('error', (error) => this.#reportFailure(error.message));
    child.stdin.on('error', () => {});
    createInterface({ input: child.stdout }).on('line', (line) => this.#onLine(child, line));
    child.unref();
    for (const stream of [child.stdin, child.stdout]) (stream as unknown as Socket).unref();
    if (this.#request) this.#send(this.#request);
  }

  /** Starts this program again. A single executable knows its commands by its name. */
  #ownCommand(): readonly [string, ...string[]] {
    const { dir, peersFile, hintFile = [] } = this.#options;
    const call = [
      'marker-child',
      dir,
      ...(peersFile === undefined ? [] : [peersFile, hintFile].flat()),
    ];
    if (isSea()) return [process.execPath, ...call];
    return [process.execPath, fileURLToPath(new URL('../main.ts', import.meta.url)), ...call];
  }

  #onLine(child: ChildProcess, line: string): void {
    if (child !== this.#child) return;
    let report: Report;
    try {
      report = JSON.parse(line);
    } catch {
      // readline also returns the last part of a killed child's output.
      this.#reportFailure('its process broke off in the middle of a report');
      this.#abandon(child);
      return;
    }
    this.#reportDueAt = performance.now() + markersHangMs;
    if ('failed' in report) {
      this.#reportFailure(report.failed);
      return;
    }
    if (this.#failure !== undefined) this.#options.log.info('the barrier is back');
    this.#failure = undefined;
    this.accepted = report.accepted;
    this.awaited = report.awaited;
    this.onScan(report.markers, report.sharedName, report.listed);
  }

  #reportFailure(message: string): void {
    if (message !== this.#failure) this.#options.log.warn(`the barrier's directory: ${message}`);
    this.#failure = message;
  }

  /** The process may hang in the kernel, so SIGKILL may not end it. */
  #abandon(child: ChildProcess): void {
    if (child.exitCode === null && child.signalCode === null) this.#hung.add(child);
    child.kill('SIGKILL');
    this.#child = undefined;
  }

  #watch(): void {
    if (this.#child && this.#request && performance.now() > this.#reportDueAt) {
      this.#reportFailure('does not answer');
      this.#abandon(this.#child);
    }
    if (!this.#child && this.#hung.size < markersHungMaxCount) this.#start();
  }
}
