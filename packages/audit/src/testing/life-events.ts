/**
 * The random events of the test of a CA's life. Two real Krills run: an RIR, and ours with the CA
 * "top" and its children. A payload is a ROA, ASPA or router key as text. The same seed gives the
 * same events.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { parentFaults } from './break-parent.ts';
import { routerKey, routerRequest } from './programs.ts';
import type { TwoKrills } from './two-krills.ts';

/** The RIR gives our CA some of these, each a /16 and a /48. */
const allBlocks = [0, 1, 2, 3];
const [top, asn] = ['top', 64_496];

/**
 * Makes random changes to a CA, its children and its RIR. It keeps its own list of what is configured,
 * so that the audit's reading of Krill's files is tested, too.
 */
export class Life {
  /** The payloads of each CA. No two CAs have the same. */
  readonly configured = new Map([[top, new Set<string>()]]);
  /** The CA of each ROA that ever was configured. */
  readonly owners = new Map<string, string>();
  /** It lasts for one event. */
  parentFault: keyof typeof parentFaults | null = null;
  /** The RIR has changed the resources, and Krill has not asked since. */
  isUnaware = false;
  readonly #krills: TwoKrills;
  readonly #seed: string;
  readonly #suspended = new Set<string>();
  #blocks = [0, 1, 2];
  #deck: string[] = [];
  #draws = 0;
  #nextId = 0;

  constructor(krills: TwoKrills, seed: string) {
    this.#krills = krills;
    this.#seed = seed;
  }

  async begin(): Promise<void> {
    this.#krills.addCa(top, 'testbed', this.#resources());
    await this.#krills.settle();
    this.addRoas(top, 6);
    await this.#addChild();
  }

  /**
   * Events are dealt from a deck, so that a short run has each kind.
   * @param others the names of the caller's own events
   */
  drawEvent(others: readonly string[]): string {
    this.parentFault = null;
    if (this.#deck.length === 0) this.#deck = [...Object.keys(this.#events), ...others];
    return this.#deck.splice(this.randomBelow(this.#deck.length), 1).join();
  }

  /** @returns what has happened */
  readonly play = async (name: string): Promise<unknown> => this.#events[name]?.();

  /** The CAs that are not suspended, have ROAs for resources that they hold, and none that is valid. */
  findCutOff(valid: ReadonlySet<string>): readonly string[] {
    return this.#activeCas().filter((ca) => {
      if (this.#roas(ca).some((roa) => valid.has(roa))) return false;
      const heldBlocks = this.#heldBlocks(ca).filter((n) => this.#blocks.includes(n));
      return this.#roas(ca).some((roa) => heldBlocks.some((n) => roa.startsWith(`10.${2 * n}.`)));
    });
  }

  /** What Krill does once a day. A child that asks is no longer suspended. */
  async refresh(): Promise<void> {
    for (const ca of this.#activeCas()) {
      this.#krills.ours.run(`parents refresh --ca ${ca}`);
      await this.#krills.settle();
    }
    this.isUnaware = false;
  }

  readonly #events: Readonly<Record<string, () => unknown>> = {
    'resources grow': () =>
      this.#resize([
        ...this.#blocks,
        this.pick(allBlocks.filter((each) => !this.#blocks.includes(each))) ?? 0,
      ]),
    'resources shrink': () =>
      this.#resize(this.#blocks.toSpliced(this.randomBelow(this.#blocks.length), 1)),
    'ROAs are added': () => this.addRoas(this.#anyCa(), 2),
    'ROAs are aggregated': () => this.addRoas(top, 14),
    'ROAs get another origin': () => this.#replaceRoas(this.#anyCa()),
    'most ROAs are removed': () => this.#update(top, [], this.#roas(top).slice(0, -3)),
    'the ASPA changes': () => this.#changeAspa(),
    'a router key comes or goes': () => this.#toggleRouterKey(),
    'a child comes': () => this.#addChild(),
    'a child is suspended or comes back': () => this.#toggleChild(),
    'a child is suspended for a moment': () => this.#suspendBeforeRoll(),
    'a child goes': () => this.#removeChild(),
    'our key rolls': () =>
      this.#rollKey(this.#krills.ours, this.pick([top, ...this.#activeCas()]) ?? top),
    "the RIR's key rolls": () => this.#rollKey(this.#krills.rir, 'testbed'),
    "the RIR's CRL breaks": () => this.#injectParentFault('CRL'),
    "the RIR's certificate breaks": () => this.#injectParentFault('certificate'),
  };

  randomBelow(limit: number): number {
    return (
      createHash('sha256')
        .update(`${this.#seed} ${this.#draws++}`)
        .digest()
        .readUInt32BE() % limit
    );
  }

  pick<T>(choices: readonly T[]): T | undefined {
    return choices[this.randomBelow(choices.length)];
  }

  readonly #anyCa = () => this.pick([...this.configured.keys()]) ?? top;
  readonly #anyChild = () => this.pick([...this.configured.keys()].slice(1));
  readonly #activeCas = () => [...this.configured.keys()].filter((ca) => !this.#suspended.has(ca));
  readonly #payloadsOf = (ca: string) => this.configured.get(ca) as Set<string>;
  readonly #roas = (ca: string) => [...this.#payloadsOf(ca)].filter((each) => each.includes('/'));

  #resources(blocks = this.#blocks): string {
    const [ipv4, ipv6] = [
      blocks.map((n) => `10.${2 * n}.0.0/16`),
      blocks.map((n) => `2001:db8:${2 * n + 1}::/48`),
    ];
    return `--ipv4 ${ipv4} --ipv6 ${ipv6} --asn AS${asn}`;
  }

  /** The blocks that Krill believes the CA to have. They do not touch, so Krill lists each. */
  #heldBlocks(ca: string): number[] {
    const { ipv4 } = this.#krills.ours.json(`show --ca ${ca}`).resources;
    return allBlocks.filter((n) => ipv4.includes(`10.${2 * n}.0.0/16`));
  }

  #resize(blocks: number[]) {
    if ([0, this.#blocks.length].includes(new Set(blocks).size)) return 'none';
    this.#blocks = [...new Set(blocks)].toSorted();
    this.#krills.rir.run(`children update --ca testbed --child ${top} ${this.#resources()}`);
    this.isUnaware = true;
    return this.#blocks;
  }

  #update(ca: string, added: readonly string[], removed: readonly string[]): string {
    const lines = [...added.map((roa) => `A: ${roa}`), ...removed.map((roa) => `R: ${roa}`)];
    const { ours, saved } = this.#krills;
    if (lines.length > 0) ours.run(`roas update --ca ${ca} --delta ${saved(lines.join('\n'))}`);
    return this.record(ca, added, removed);
  }

  /** Notes a change that Krill has taken. */
  record(ca: string, added: readonly string[], removed: readonly string[]): string {
    this.configured.set(
      ca,
      this.#payloadsOf(ca).difference(new Set(removed)).union(new Set(added)),
    );
    for (const roa of added) this.owners.set(roa, ca);
    return `${ca} +${added.length} -${removed.length}`;
  }

  addRoas(ca: string, count: number): string {
    return this.#update(ca, this.inventRoas(ca, count), []);
  }

  inventRoas(ca: string, count: number): readonly string[] {
    const [heldBlocks, origin] = [this.#heldBlocks(ca), 65_000 + this.#nextId++];
    return Array.from({ length: heldBlocks.length > 0 ? count : 0 }, (_, index) => {
      const [n, net] = [2 * (this.pick(heldBlocks) ?? 0), 16 * this.randomBelow(15) + index + 1];
      const prefixes = [
        `10.${n}.${net}.0/24`,
        `10.${n}.${net}.0/24-26`,
        `2001:db8:${n + 1}:${net}::/64`,
      ];
      return `${this.pick(prefixes)} => ${origin}`;
    });
  }

  #replaceRoas(ca: string): string {
    const [heldBlocks, origin] = [this.#heldBlocks(ca), 65_000 + this.#nextId++];
    const old = this.#roas(ca).filter((roa) =>
      heldBlocks.some((n) => roa.startsWith(`10.${2 * n}.`)),
    );
    return this.#update(ca, [...new Set(old.map((roa) => roa.replace(/\d+$/, `${origin}`)))], old);
  }

  /** Takes the payload with this beginning out of the list. */
  #removePayload(beginning: string): string | undefined {
    const payload = [...this.#payloadsOf(top)].find((each) => each.startsWith(beginning));
    this.#payloadsOf(top).delete(payload ?? '');
    return payload;
  }

  #changeAspa(): string {
    const { run } = this.#krills.ours;
    const [old, provider] = [this.#removePayload('AS'), `AS${++this.#nextId}`];
    if (old?.includes(',')) return run(`aspas remove --ca ${top} --customer AS${asn}`);
    const aspa = old ? `${old}, ${provider}` : `AS${asn} => ${provider}`;
    if (old) run(`aspas update --ca ${top} --customer AS${asn} --add ${provider}`);
    else run(`aspas add --ca ${top} --aspa`, aspa);
    this.#payloadsOf(top).add(aspa);
    return aspa;
  }

  #toggleRouterKey(): string {
    const { ours, dir } = this.#krills;
    const old = this.#removePayload('ROUTER')?.split('-')[2];
    if (old) return ours.run(`bgpsec remove --ca ${top} --asn AS${asn} --key ${old}`);
    ours.run(`bgpsec add --ca ${top} --asn AS${asn} --csr ${routerRequest(join(dir, 'router'))}`);
    const key = routerKey(asn, ours.json(`bgpsec list --ca ${top}`)[0].key_identifier);
    this.#payloadsOf(top).add(key);
    return key;
  }

  async #addChild(): Promise<string> {
    const [ca, heldBlocks] = [`child-${this.#nextId++}`, this.#heldBlocks(top)];
    this.#krills.addCa(
      ca,
      top,
      this.#resources(heldBlocks.slice(this.randomBelow(heldBlocks.length))).replace(
        / --asn.*/,
        '',
      ),
    );
    this.configured.set(ca, new Set());
    await this.#krills.settle();
    return this.addRoas(ca, 3);
  }

  #toggleChild(): string {
    const ca = this.#anyChild();
    if (ca === undefined) return 'none';
    const verb = this.#suspended.delete(ca) ? 'unsuspend' : 'suspend';
    if (verb === 'suspend') this.#suspended.add(ca);
    this.#krills.ours.run(`children ${verb} --ca ${top} --child ${ca}`);
    // Its resources may have changed meanwhile.
    if (verb === 'unsuspend') this.#krills.ours.run(`parents refresh --ca ${ca}`);
    return `${verb} ${ca}`;
  }

  /** Krill keeps the suspended certificate, and the parent's key rollover brings it back. */
  async #suspendBeforeRoll(): Promise<string> {
    const ca = this.pick(this.#activeCas().slice(1));
    if (ca === undefined) return 'none';
    for (const verb of ['suspend', 'unsuspend'])
      this.#krills.ours.run(`children ${verb} --ca ${top} --child ${ca}`);
    return `${ca}, and ${await this.#rollKey(this.#krills.ours, top)}`;
  }

  #removeChild(): string {
    const ca = this.#anyChild();
    if (ca === undefined) return 'none';
    this.#krills.ours.run(`delete --ca ${ca}`);
    this.#krills.ours.run(`children remove --ca ${top} --child ${ca}`);
    this.configured.delete(ca);
    return ca;
  }

  /** Half of the rollovers stay in their middle, until the next such event. */
  async #rollKey({ run }: TwoKrills['ours'], ca: string): Promise<string> {
    const isStaged = () => run(`--format json show --ca ${ca}`).includes('"roll_new"');
    if (!isStaged()) {
      run(`keyroll init --ca ${ca}`);
      await this.#krills.settle();
      if (this.randomBelow(2) === 0 || !isStaged()) return `${ca} begins`;
    }
    run(`keyroll activate --ca ${ca}`);
    return `${ca} activates`;
  }

  #injectParentFault(what: string) {
    const all = Object.keys(parentFaults) as (keyof typeof parentFaults)[];
    this.parentFault = this.pick(all.filter((each) => each.startsWith(what))) ?? null;
    return this.parentFault;
  }
}
