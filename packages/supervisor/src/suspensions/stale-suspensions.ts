import { type Fault, fault, type KrillCapabilities, messageOf } from '@krillmanager/core';
import { ChildCertificates, type StaleSuspension } from '@krillmanager/krill-data';
import { lateChecks } from '../policy.ts';
import { type Repairer, type RepairObstacle, repairChild, resumeRepair } from './repair-child.ts';

/** Krill has no cheap list of the CAs with children, so each check asks some CAs. */
const askedPerPoll = 20;
const repairsPerPoll = 10;

interface Left extends StaleSuspension {
  readonly ca: string;
  readonly obstacle: RepairObstacle;
}

interface Krill extends Repairer {
  readonly can: Pick<KrillCapabilities, 'keepsUnsuspended'>;
}

const seeLog = 'see "krillmanager logs krill"';

/**
 * Krill 0.16 keeps the suspended certificate of a child that it unsuspends. At the parent's next key
 * rollover or loss of resources, that one replaces the published one. This finds such children, and
 * repairs them through the API. Our patch prevents the loss, but an earlier Krill may have caused it.
 */
export class StaleSuspensions {
  readonly #krill: Krill;
  readonly #signal: AbortSignal;
  readonly #parents = new Map<string, ChildCertificates>();
  /** The CA that was asked longest ago comes first. */
  #asked = new Set<string>();
  #left: readonly Left[] = [];
  #failure: { readonly why: string; readonly times: number } | null = null;
  #interrupted: string | null = null;

  /** @param over aborts when Krill has exited */
  constructor(krill: Krill, signal: AbortSignal) {
    this.#krill = krill;
    this.#signal = signal;
  }

  /** Never rejects. */
  async poll(): Promise<void> {
    const errors: unknown[] = [];
    const keep = (error: unknown): void => void errors.push(error);
    this.#interrupted = await resumeRepair(this.#krill).then(() => null, messageOf);
    if (this.#interrupted !== null) {
      this.#left = [];
      return;
    }
    await this.#findParents().catch(keep);
    const left: Left[] = [];
    const budget = { repairs: repairsPerPoll };
    for (const [ca, certificates] of this.#parents)
      await this.#repairChildren(ca, certificates, budget).then((some) => left.push(...some), keep);
    this.#left = left;
    const times = (this.#failure?.times ?? 0) + 1;
    this.#failure = errors.length === 0 ? null : { why: messageOf(errors[0]), times };
  }

  get findings(): { readonly faults: readonly Fault[]; readonly notes: readonly string[] } {
    const { lost = [], atRisk = [] } = Object.groupBy(this.#left, ({ isLost }) =>
      isLost ? 'lost' : 'atRisk',
    );
    const faults = lost.slice(0, 1).map(({ obstacle: { why, todo } }) => {
      const what = `${nameChildren(lost)} was suspended once, and has lost its certificate: ${why}`;
      return fault('child-certificate-lost', what, todo);
    });
    if (this.#interrupted !== null) {
      const what = `the repair of a child is unfinished, so it may have no certificate: ${this.#interrupted}`;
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
    this.#asked = new Set([...this.#asked].filter((ca) => cas.has(ca)));
    const turn = [...cas.difference(this.#asked), ...this.#asked];
    const due = turn.filter((ca) => !this.#parents.has(ca)).slice(0, askedPerPoll);
    for (const ca of due) {
      this.#asked.delete(ca);
      this.#asked.add(ca);
      const { children, parents } = await api.ca(ca);
      if (children.length > 0) this.#parents.set(ca, new ChildCertificates(paths.data, ca));
      // Among thousands of hosted CAs, this finds their parent at once.
      for (const { handle } of parents)
        if (cas.has(handle) && !this.#asked.has(handle) && !due.includes(handle)) due.push(handle);
    }
  }

  /** @returns the children that stay as they are */
  async #repairChildren(ca: string, certificates: ChildCertificates, budget: { repairs: number }) {
    const left: Left[] = [];
    // A child that gets its certificate back is at risk again.
    for (const isLost of this.#krill.can.keepsUnsuspended ? [true] : [true, false]) {
      for (const stale of await certificates.findStale()) {
        if (stale.isLost !== isLost || (!isLost && budget.repairs === 0)) continue;
        this.#signal.throwIfAborted();
        const obstacle = await repairChild(this.#krill, ca, stale, this.#signal).catch(
          (error: unknown) => ({ why: `its repair fails: ${messageOf(error)}`, todo: seeLog }),
        );
        if (obstacle !== null) left.push({ ...stale, ca, obstacle });
        else if (!isLost) budget.repairs -= 1;
      }
    }
    return left;
  }
}

function nameChildren([first, ...others]: readonly Left[]): string {
  const more = others.length > 0 ? ` (and ${others.length} more)` : '';
  return `child ${first?.child} of CA ${first?.ca}${more}`;
}
