import { connect, type Socket, type TcpNetConnectOpts } from 'node:net';
import { Duplex } from 'node:stream';

/** Enough for a handshake and the headers. */
const quickBytes = 16 * 1024;
/** With larger reads, the kernel would enlarge the receive buffer, and keep its window shut for long. */
const readBytes = 24 * 1024;
/** Often enough for the servers' timeouts, and so seldom that a thousand links need little CPU. */
const readEveryMs = 2000;

/**
 * A TCP connection with a slow receiver. After the first bytes, it takes 12 kB a second, whatever the
 * protocol above it allows. So the rest queues in the sender's socket.
 */
export class SlowLink extends Duplex {
  readonly #socket: Socket;
  readonly #timer: NodeJS.Timeout;
  #slowAfterBytes = quickBytes;

  constructor(options: TcpNetConnectOpts) {
    super();
    const buffer = Buffer.alloc(readBytes);
    const readsOn = (length: number): boolean =>
      this.push(Buffer.from(buffer.subarray(0, length))) && !this.isSlow;
    this.#socket = connect({ ...options, onread: { buffer, callback: readsOn } });
    this.#socket.on('error', (error) => this.destroy(error)).on('end', () => this.push(null));
    this.#timer = setInterval(() => this.#socket.resume(), readEveryMs);
  }

  get isSlow(): boolean {
    return this.#socket.bytesRead > this.#slowAfterBytes;
  }

  speedUp(): void {
    this.#slowAfterBytes = Number.POSITIVE_INFINITY;
    this.#socket.resume();
  }

  override _read(): void {
    // Not at once: this may be called within a read that is about to pause the socket.
    if (!this.isSlow) setImmediate(() => this.#socket.resume());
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
