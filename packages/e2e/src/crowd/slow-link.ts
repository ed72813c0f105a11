import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

/** Enough for a handshake and the headers. With more, the kernel would enlarge the receive buffer. */
const quickBytes = 32 * 1024;
/** Often enough for the servers' timeouts, and so seldom that a thousand links need little CPU. */
const readEveryMs = 4000;

/**
 * A TCP connection with a slow receiver. After the first bytes, it takes one buffer every few seconds,
 * whatever the protocol above it allows. So the rest queues in the sender's socket.
 */
export class SlowLink extends Duplex {
  readonly #socket: Socket;
  readonly #timer: NodeJS.Timeout;
  #slowAfterBytes = quickBytes;

  constructor(socket: Socket) {
    super();
    this.#socket = socket;
    this.#timer = setInterval(() => socket.resume(), readEveryMs);
    socket.on('data', (chunk) => {
      if (!this.push(chunk) || this.isSlow) socket.pause();
    });
    socket.on('error', (error) => this.destroy(error)).on('end', () => this.push(null));
  }

  get isSlow(): boolean {
    return this.#socket.bytesRead > this.#slowAfterBytes;
  }

  speedUp(): void {
    this.#slowAfterBytes = Number.POSITIVE_INFINITY;
    this.#socket.resume();
  }

  override _read(): void {
    if (!this.isSlow) this.#socket.resume();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    // The socket's own event reports an error.
    this.#socket.write(chunk, () => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearInterval(this.#timer);
    this.#socket.destroy();
    done(error);
  }
}
