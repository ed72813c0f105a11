import { Agent, request } from 'node:https';

export interface Answer {
  readonly status: number;
  readonly body: Buffer;
}

const timeoutMs = 10_000;
/** A node without power does not even refuse a connection. */
const connectMs = 2000;
/** An unreachable node is not used for this time, as with a load balancer's health check. */
const avoidedMs = 3000;

/**
 * Sends GET requests over kept-alive connections. If a node is unreachable, it asks another one,
 * like a load balancer. This is counted, but it is no failure of the repository.
 */
export class NodeFetcher {
  unreachable = 0;
  readonly #ips: readonly string[];
  readonly #ca: Buffer;
  readonly #agents = new Map<string, Agent>();
  readonly #avoidedUntil = new Map<string, number>();

  constructor(ips: readonly string[], ca: Buffer) {
    this.#ips = ips;
    this.#ca = ca;
    for (const ip of ips) this.#agents.set(ip, new Agent({ keepAlive: true, maxSockets: 4 }));
  }

  /** Asks a node chosen at random. @throws if no node is reachable. */
  async get(path: string): Promise<Answer & { readonly from: string }> {
    for (let attempt = 0; attempt < 20; attempt += 1) {
      const from = this.#choose();
      try {
        return { ...(await this.getFrom(from, path)), from };
      } catch {
        this.unreachable += 1;
        this.#avoidedUntil.set(from, Date.now() + avoidedMs);
      }
    }
    throw new Error(`no node can be reached for ${path}`);
  }

  getFrom(ip: string, path: string): Promise<Answer> {
    return new Promise((resolve, reject) => {
      const asked = request(
        {
          host: ip,
          servername: 'rrdp.lab',
          headers: { host: 'rrdp.lab' },
          path,
          ca: this.#ca,
          agent: this.#agents.get(ip),
          timeout: timeoutMs,
        },
        (answer) => {
          const chunks: Buffer[] = [];
          answer.on('data', (chunk: Buffer) => chunks.push(chunk));
          answer.on('error', reject);
          answer.on('end', () =>
            resolve({ status: answer.statusCode ?? 0, body: Buffer.concat(chunks) }),
          );
        },
      );
      asked.on('socket', (socket) => {
        if (!socket.connecting) return;
        const late = setTimeout(() => asked.destroy(new Error('no connection')), connectMs);
        socket.once('connect', () => clearTimeout(late));
        asked.once('close', () => clearTimeout(late));
      });
      asked.on('timeout', () => asked.destroy(new Error('timeout')));
      asked.on('error', reject);
      asked.end();
    });
  }

  choose(): string {
    return this.#choose();
  }

  close(): void {
    for (const agent of this.#agents.values()) agent.destroy();
  }

  #choose(): string {
    const now = Date.now();
    const usable = this.#ips.filter((ip) => (this.#avoidedUntil.get(ip) ?? 0) < now);
    const from = usable.length > 0 ? usable : this.#ips;
    return from[Math.floor(Math.random() * from.length)] ?? '';
  }
}
