import { setTimeout as sleep } from 'node:timers/promises';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { History } from '../history.ts';
import { type CaDetails, type KrillApi, payloadOf, Refused, type Roa } from './krill-api.ts';
import type { Reader } from './reader.ts';

const ca = 'benchmark-0';
/** Below those of the writer. */
const [firstAs, asCount] = [66_000, 4000];
const restMs = 3000;
/** Twice the longest wait that rule 7 allows. */
const givesUpMs = 120_000;
const retryMs = 60_000;

export interface TimedNode {
  readonly host: LabHost;
  readonly api: KrillApi;
  readonly reader: Pick<Reader, 'serves'>;
}

/** Replaces one ROA again and again, and records how long it takes until it is served. */
export class ChangeTimer {
  readonly #history: History;
  #changes = 0;

  constructor(history: History) {
    this.#history = history;
  }

  /**
   * Calls each node in turn, as through a load balancer. A call that fails is repeated at the next
   * one.
   * @param nodes all of them have to serve the change
   */
  async run(nodes: readonly TimedNode[], isOver: (done: number) => boolean): Promise<void> {
    for (let done = 0; !isOver(done); done += 1) {
      const beganMs = Date.now();
      const isServed = await this.#change(nodes, beganMs + givesUpMs);
      this.#history.record({ kind: 'timed', beganMs, isServed });
      await sleep(restMs);
    }
  }

  /**
   * Makes changes until all these nodes serve one, and records that.
   * @returns what an unfinished recovery lacks, and a function that gives up
   */
  awaitPublishing(nodes: readonly TimedNode[]) {
    let [isServed, isStopped] = [false, false];
    const running = (async () => {
      // A further change makes Krill repeat a publication that has failed.
      while (!isServed && !isStopped) isServed = await this.#change(nodes, Date.now() + retryMs);
      if (isServed) this.#history.record({ kind: 'published' });
    })();
    return {
      remains: async () => (isServed ? [] : ['no new ROA is served']),
      stop: () => {
        isStopped = true;
        return running;
      },
    };
  }

  async #change(nodes: readonly TimedNode[], endMs: number): Promise<boolean> {
    const asn = firstAs + (this.#changes % asCount);
    this.#changes += 1;
    for (let turn = this.#changes; ; turn += 1) {
      const { api } = nodes[turn % nodes.length] as TimedNode;
      if (
        await this.#replaceRoa(api, asn).then(
          () => true,
          () => false,
        )
      )
        break;
      if (Date.now() > endMs) return false;
      await sleep(1000);
    }
    // Krill names the file after the ROA.
    const name = `${Buffer.from(`=> ${asn}`).toString('hex')}.roa`;
    while (!nodes.every(({ reader }) => reader.serves(name))) {
      if (Date.now() > endMs) return false;
      await sleep(100);
    }
    return true;
  }

  /** It follows from what Krill has now, so it can be repeated after a lost answer. */
  async #replaceRoa(api: KrillApi, asn: number): Promise<void> {
    const { ipv4: prefix } = (await api.get<CaDetails>(`cas/${ca}`)).resources;
    const all = await api.get<Roa[]>(`cas/${ca}/routes`);
    const own = all.filter((roa) => roa.asn >= firstAs && roa.asn < firstAs + asCount);
    if (own.some((roa) => roa.asn === asn)) return;
    const record = (outcome: 'accepted' | 'refused' | 'unanswered'): void => {
      for (const roa of [...own, { asn, prefix }]) {
        const fact = `${ca} has ${payloadOf(roa)}`;
        this.#history.record({ kind: 'write', fact, isTrue: roa.asn === asn, outcome });
      }
    };
    const roaOf = (asn: number) => ({ asn, prefix, max_length: Number(prefix.split('/')[1]) });
    const update = { added: [roaOf(asn)], removed: own.map((roa) => roaOf(roa.asn)) };
    await api.post(`cas/${ca}/routes`, update).catch((error: unknown) => {
      record(error instanceof Refused ? 'refused' : 'unanswered');
      throw error;
    });
    record('accepted');
  }
}
