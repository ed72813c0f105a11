import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@krillmanager/testkit/random';
import type { History } from '../history.ts';
import {
  type CaDetails,
  type KrillApi,
  keysOf,
  listCas,
  payloadOf,
  Refused,
  type Roa,
} from './krill-api.ts';

const firstAs = 70_000;
/** Fewer than an update must lose to be held. */
const maxRoas = 4;
const maxCas = 12;
const parent = 'testbed';

/** Adds and removes ROAs, makes CAs and rolls keys. It records the outcome of each change. */
export class Writer {
  readonly #history: History;
  readonly #random: Random;
  #nextAs = firstAs;

  constructor(history: History, random: Random) {
    this.#history = history;
    this.#random = random;
  }

  /** @param apis one for each node @returns a function that ends the writing after the present change */
  start(apis: readonly KrillApi[]): () => Promise<void> {
    let isStopped = false;
    const running = (async () => {
      while (!isStopped) {
        // Krill is often away in a drill.
        await this.change(this.#random.pick(apis)).catch(() => undefined);
        await sleep(this.#random.between(0, 1500));
      }
    })();
    return () => {
      isStopped = true;
      return running;
    };
  }

  /** Makes one change. It follows from what Krill has now, so a lost answer does no harm. */
  async change(api: KrillApi): Promise<void> {
    const cas = (await listCas(api)).filter((ca) => ca !== parent && ca !== 'ta');
    if (cas.length < maxCas && this.#random.happens(0.02)) {
      const handle = `drill-${cas.length}`;
      return this.#write(`${handle} exists`, true, () => api.post('cas', { handle }));
    }
    const details = await api.get<CaDetails>(`cas/${this.#random.pick(cas)}`);
    const { handle: ca, repo_info, parents } = details;
    if (repo_info === null) return this.#addRepository(api, ca);
    if (parents.length === 0) return this.#addParent(api, ca);
    const { state, signing } = keysOf(details);
    if (state === 'roll_new') {
      const activate = () => api.post(`cas/${ca}/keys/roll_activate`);
      return this.#write(`${ca} signs with ${signing}`, false, activate);
    }
    if (state === 'active' && this.#random.happens(0.04))
      return api.post(`cas/${ca}/keys/roll_init`);
    if (signing !== undefined) await this.changeRoa(api, details);
  }

  async changeRoa(api: KrillApi, { handle: ca, resources }: CaDetails): Promise<void> {
    const own = (await api.get<Roa[]>(`cas/${ca}/routes`)).filter(({ asn }) => asn >= firstAs);
    const adds = own.length < maxRoas;
    const { asn, prefix } = (adds ? null : own[0]) ?? {
      asn: this.#nextAs++,
      prefix: resources.ipv4,
    };
    const roas = [{ asn, prefix, max_length: Number(prefix.split('/')[1]) }];
    await this.#write(`${ca} has ${payloadOf({ asn, prefix })}`, adds, () =>
      api.post(`cas/${ca}/routes`, { added: adds ? roas : [], removed: adds ? [] : roas }),
    );
  }

  async #addRepository(api: KrillApi, ca: string): Promise<void> {
    const request = await api.get(`cas/${ca}/id/publisher_request.json`);
    const response = await api
      .get(`pubd/publishers/${ca}/response.json`)
      .catch(() => api.post('pubd/publishers', request));
    await this.#write(`${ca} has a repository`, true, () =>
      api.post(`cas/${ca}/repo`, { repository_response: response }),
    );
  }

  async #addParent(api: KrillApi, ca: string): Promise<void> {
    const { id_cert } = await api.get<{ id_cert: string }>(`cas/${ca}/id/child_request.json`);
    const resources = { asn: '', ipv4: `172.16.${ca.split('-')[1]}.0/24`, ipv6: '' };
    const response = await api
      .get(`cas/${parent}/children/${ca}/parent_response.json`)
      .catch(() => api.post(`cas/${parent}/children`, { handle: ca, resources, id_cert }));
    await this.#write(`${ca} has a parent`, true, () =>
      api.post(`cas/${ca}/parents`, { handle: parent, response }),
    );
  }

  async #write(fact: string, isTrue: boolean, call: () => Promise<unknown>): Promise<void> {
    const outcome = await call().then(
      () => 'accepted' as const,
      (error: unknown) => (error instanceof Refused ? 'refused' : 'unanswered'),
    );
    this.#history.record({ kind: 'write', fact, isTrue, outcome });
  }
}
