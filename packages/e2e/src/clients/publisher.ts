import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';

const roa = { asn: 64_990, prefix: '10.0.0.0/24', max_length: 24 };

/** Adds and removes a ROA through any node, so that Krill publishes. */
export class Publisher {
  published = 0;
  readonly #agent = new Agent({ keepAlive: true });
  readonly #options: PublisherOptions;

  constructor(options: PublisherOptions) {
    this.#options = options;
  }

  close(): void {
    this.#agent.destroy();
  }

  /** Makes one change, which creates one serial. Resolves once Krill has made it. */
  async publish(isThere: boolean): Promise<void> {
    const change = isThere ? { added: [roa], removed: [] } : { added: [], removed: [roa] };
    const { ips } = this.#options;
    const { status, body } = await this.#post(ips[this.published % ips.length] ?? '', change);
    if (status !== 200) throw new Error(`Krill: ${status} ${body}`);
    this.published += 1;
  }

  /** Removes the ROA through any node that answers. @throws Error if none does. */
  async withdraw(): Promise<void> {
    const asked: string[] = [];
    for (const ip of [...this.#options.ips, ...this.#options.ips]) {
      const gone = this.#post(ip, { added: [], removed: [roa] });
      const { status, body } = await gone.catch((error: unknown) => ({
        status: undefined,
        body: String(error),
      }));
      // Krill answers 400 if the ROA does not exist.
      if (status === 200 || status === 400) return;
      asked.push(`${ip}: ${status} ${body}`);
    }
    throw new Error(`the ROA is not withdrawn: ${asked.join('; ')}`);
  }

  #post(host: string, change: object): Promise<KrillsAnswer> {
    return askRoutes(host, { ...this.#options, agent: this.#agent }, change);
  }
}

interface KrillsAnswer {
  readonly status: number | undefined;
  readonly body: string;
}

/** Changes the ROAs of benchmark-0 through the NGINX of a node. Without a change, it lists them. */
function askRoutes(
  host: string,
  { ca, token, agent }: Omit<PublisherOptions, 'ips'> & { readonly agent: Agent | false },
  change?: object,
): Promise<KrillsAnswer> {
  return new Promise((resolve, reject) => {
    const headers = {
      host: 'krill.lab',
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
    };
    const path = '/api/v1/cas/benchmark-0/routes';
    const method = change === undefined ? 'GET' : 'POST';
    const options = { host, servername: 'krill.lab', headers, path, method, ca };
    const asked = request({ ...options, agent, timeout: 30_000 }, (answer) => {
      text(answer).then((body) => resolve({ status: answer.statusCode, body }), reject);
    });
    asked.on('timeout', () => asked.destroy(new Error('timeout')));
    asked.on('error', reject);
    asked.end(JSON.stringify(change));
  });
}

export interface PublisherOptions {
  readonly ips: readonly string[];
  readonly ca: Buffer;
  readonly token: string;
}

/** Publishes one serial per second, or as fast as Krill can, until it is stopped. */
export class Publishing {
  readonly failures: string[] = [];
  #stopped = false;
  readonly #publisher: Publisher;
  readonly #everyMs: number;
  readonly #running: Promise<void>;

  /** `everyMs`: the time between two changes. It is longer if Krill is slower. */
  constructor(options: PublisherOptions, everyMs: number) {
    this.#publisher = new Publisher(options);
    this.#everyMs = everyMs;
    this.#running = this.#run();
  }

  get published(): number {
    return this.#publisher.published;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
    await this.#publisher.withdraw().finally(() => this.#publisher.close());
  }

  async #run(): Promise<void> {
    for (let turn = 0; !this.#stopped; turn += 1) {
      const began = performance.now();
      const done = this.#publisher.publish(turn % 2 === 0);
      await done.catch((error: unknown) => this.failures.push(String(error)));
      const left = this.#everyMs - (performance.now() - began);
      if (left > 0) await new Promise((resolve) => setTimeout(resolve, left));
    }
  }
}
