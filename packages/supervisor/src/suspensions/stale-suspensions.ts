import { type Fault, fault, type KrillCapabilities, messageOf } from '@krillmanager/core';
import { ChildCertificates, type StaleSuspension } from '@krillmanager/krill-data';
import { lateChecks } from '../policy.ts';
import { type Repairer, type RepairObstacle, repairChild, resumeRepair } from './repair-child.ts';

/** Krill has no cheap list of the CAs with children, so each check asks some CAs. */
const queriesPerPoll = 20;
const repairsPerPoll = 10;

interface UnrepairedChild extends StaleSuspension {
  readonly ca: string;
  readonly obstacle: RepairObstacle;
}

interface Krill extends Repairer {
  readonly can: Pick<KrillCapabilities, 'keepsUnsuspended'>;
}

const seeLog = 'see "krillmanager logs krill"';

/**
 * Krill 0.16 keeps the suspended certificate of a child that it unsuspends. At the parent's next key rollover
 * or loss of resources, the suspended certificate replaces the published one. This finds such children, and
 * repairs them through the API. Our patch prevents the loss, but an earlier Krill may have caused it.
 */
export class StaleSuspensions {
  readonly #krill: Krill;
  readonly #signal: AbortSignal;
  readonly #parents = new Map<string, ChildCertificates>();
  /** The CA that was asked longest ago comes first. */
  #queriedCas = new Set<string>();
  #unrepaired: readonly UnrepairedChild[] = [];
  #failure: { readonly why: string; readonly times: number } | null = null;
  #resumeError: string | null = null;

  /** @param signal aborts when Krill has exited */
  constructor(krill: Krill, signal: AbortSignal) {
    this.#krill = krill;
    this.#signal = signal;
  }

  /** Never rejects. */
  async poll(): Promise<void> {
    const errors: unknown[] = [];
    const collectError = (error: unknown): void => void errors.push(error);
    this.#resumeError = await resumeRepair(this.#krill).then(() => null, messageOf);
    if (this.#resumeError !== null) {
      this.#unrepaired = [];
      return;
    }
    await this.#findParents().catch(collectError);
    const unrepaired: UnrepairedChild[] = [];
    const budget = { repairs: repairsPerPoll };
    for (const [ca, certificates] of this.#parents)
      await this.#repairChildren(ca, certificates, budget).then(
        (some) => unrepaired.push(...some),
        collectError,
      );
    this.#unrepaired = unrepaired;
    const times = (this.#failure?.times ?? 0) + 1;
    this.#failure = errors.length === 0 ? null : { why: messageOf(errors[0]), times };
  }

  get findings(): { readonly faults: readonly Fault[]; readonly notes: readonly string[] } {
    const { lost = [], atRisk = [] } = Object.groupBy(this.#unrepaired, ({ isLost }) =>
      isLost ? 'lost' : 'atRisk',
    );
    const faults = lost.slice(0, 1).map(({ obstacle: { why, todo } }) => {
      const what = `${nameChildren(lost)} was suspended once, and has lost its certificate: ${why}`;
      return fault('child-certificate-lost', what, todo);
    });
    if (this.#resumeError !== null) {
      const what = `the repair of a child is unfinished, so it may have no certificate: ${this.#resumeError}`;
      faults.push(fault('child-certificate-lost', what, seeLog));
    }
    const notes = atRisk.slice(0, 1).map(({ obstacle: { why, todo } }) => {
      const what = `${nameChildren(atRisk)} was suspended once, so its parent's next key rollover or transfer interrupts its certificate`;
      return `${what}. That cannot be prevented, because ${why}; ${todo}`;
    });
    if (this.#failure !== null && this.#failure.times >= lateChecks)
      notes.push(`children that were suspended once are not checked: ${this.#failure.why}`);
    return { faults, notes };
  }

  async #findParents(): Promise<void> {
    const { api, paths } = this.#krill;
    const cas = new Set(await api.cas());
    for (const ca of this.#parents.keys()) if (!cas.has(ca)) this.#parents.delete(ca);
    this.#queriedCas = new Set([...this.#queriedCas].filter((ca) => cas.has(ca)));
    const queue = [...cas.difference(this.#queriedCas), ...this.#queriedCas];
    const dueCas = queue.filter((ca) => !this.#parents.has(ca)).slice(0, queriesPerPoll);
    for (const ca of dueCas) {
      this.#queriedCas.delete(ca);
      this.#queriedCas.add(ca);
      const { children, parents } = await api.ca(ca);
      if (children.length > 0) this.#parents.set(ca, new ChildCertificates(paths.data, ca));
      // Among thousands of hosted CAs, this finds their parent at once.
      for (const { handle } of parents)
        if (cas.has(handle) && !this.#queriedCas.has(handle) && !dueCas.includes(handle))
          dueCas.push(handle);
    }
  }

  /** @returns the children that cannot be repaired */
  async #repairChildren(ca: string, certificates: ChildCertificates, budget: { repairs: number }) {
    const unrepaired: UnrepairedChild[] = [];
    const repair = async (stale: StaleSuspension): Promise<boolean> => {
      this.#signal.throwIfAborted();
      const obstacle = await repairChild(this.#krill, ca, stale, this.#signal).catch(
        (error: unknown) => ({ why: `its repair fails: ${messageOf(error)}`, todo: seeLog }),
      );
      if (obstacle !== null) unrepaired.push({ ...stale, ca, obstacle });
      return obstacle === null;
    };
    for (const stale of await certificates.findStale()) if (stale.isLost) await repair(stale);
    if (this.#krill.can.keepsUnsuspended) return unrepaired;
    // Search again: a child that has got its certificate back is now at risk of losing it.
    for (const stale of await certificates.findStale())
      if (!stale.isLost && budget.repairs > 0 && (await repair(stale))) budget.repairs -= 1;
    return unrepaired;
  }
}

function nameChildren([first, ...others]: readonly UnrepairedChild[]): string {
  const more = others.length > 0 ? ` (and ${others.length} more)` : '';
  return `child ${first?.child} of CA ${first?.ca}${more}`;
}
