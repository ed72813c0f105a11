import {
  defaultOf,
  type Fault,
  messageOf,
  minuteMs,
  outgrownIntervalNotes,
  sessionAndSerial,
} from '@krillmanager/core';
import { repeat } from '@krillmanager/host';
import {
  hasTrustAnchor,
  openSnapshot,
  readNotification,
  type SnapshotObject,
} from '@krillmanager/krill-data';
import { growthWatch } from './growth-watch.ts';
import type { GuardContext, Repository } from './guard-context.ts';
import { ObjectRemover } from './object-remover.ts';
import { findOwnPublishers } from './own-publishers.ts';
import { type PublisherProblems, publisherFindings, refusalsOf } from './publisher-faults.ts';
import { publisherListWriter } from './publisher-list.ts';
import { dropFormerPublishers } from './removed-objects.ts';

export type { GuardContext };

/** Krill deletes a snapshot when it writes the next one, so single failures are normal. */
const lastingFailures = 12;
/** Without a new serial, disk space is checked and a failed removal is repeated after this time. */
const recheckMs = minuteMs;

/**
 * Keeps one publisher from harming the others (ADR 37). It reads each new snapshot once, for the growth
 * check, the removal of refused objects, and the list of all publishers.
 */
export class PublisherGuard {
  readonly #context: GuardContext;
  readonly #exitSignal: AbortSignal;
  readonly #growth: ReturnType<typeof growthWatch>;
  readonly #remover: ObjectRemover;
  readonly #writeList: ReturnType<typeof publisherListWriter>;
  #failures = { count: 0, why: '' };
  /** The last notification that was checked, and when by the monotonic clock. */
  #lastCheck = { notification: '', atMs: -Infinity };
  #snapshotBytes = 0;
  #manifests: readonly SnapshotObject[] = [];

  constructor(context: GuardContext, exitSignal: AbortSignal) {
    this.#context = context;
    this.#exitSignal = exitSignal;
    this.#growth = growthWatch(context);
    this.#remover = new ObjectRemover(context, exitSignal);
    this.#writeList = publisherListWriter(context, exitSignal);
  }

  get findings(): { readonly faults: readonly Fault[]; readonly notes: readonly string[] } {
    const { faults, notes } = publisherFindings(this.#problems, Date.now());
    const { settings, delayMs } = this.#context;
    notes.push(...outgrownIntervalNotes(settings, this.#snapshotBytes, delayMs / 1000));
    const { count, why } = this.#failures;
    const failureNote = `it is not known whether validators take all objects of publishers: ${why}`;
    return {
      faults: [...faults, ...this.#remover.budgetFaults],
      notes: count < lastingFailures ? notes : [...notes, failureNote],
    };
  }

  /** Polls until Krill exits. Never rejects. */
  async run(everyMs: number): Promise<void> {
    if (this.#context.settings.krill.mode === 'third-party') return;
    await repeat(this.#exitSignal, everyMs, async () => {
      const why = await this.poll().then(() => null, messageOf);
      this.#failures = { count: why === null ? 0 : this.#failures.count + 1, why: why ?? '' };
    });
  }

  /** Checks Krill's latest snapshot once. A removal is confirmed by the next check. */
  async poll(): Promise<void> {
    const { paths, log, settings } = this.#context;
    const notification = await readNotification(paths.data);
    if (notification === null) return;
    const isChecked = notification === this.#lastCheck.notification;
    const isPending = this.#problems.refused.some(({ obstacle }) => obstacle === 'pending');
    if (isChecked && !isPending && performance.now() - this.#lastCheck.atMs < recheckMs) return;
    const isClean = isChecked && this.#problems.refused.length === 0;
    // A Krill that has just started knows no restrictions, and a large snapshot takes long to read.
    if (this.#lastCheck.notification === '')
      await this.#remover.restrict(await this.#readRepository());
    await using snapshot = isClean ? null : await openSnapshot(paths.data, notification);
    const repository = await this.#readRepository();
    await this.#growth.poll(repository);
    await this.#remover.poll(snapshot, repository, notification);
    if (snapshot) this.#snapshotBytes = snapshot.objects.at(-1)?.end ?? 0;
    this.#manifests = snapshot?.objects.filter(({ times }) => times) ?? this.#manifests;
    await this.#writeList({
      version: sessionAndSerial(notification),
      ...repository,
      manifests: this.#manifests,
      refusals: refusalsOf(this.#problems, Date.now()),
    }).catch((error: unknown) => log(`cannot list the publishers: ${messageOf(error)}`));
    await this.#remover.dropDeltas();
    this.#lastCheck = { notification, atMs: performance.now() };
    if (defaultOf('pruneCopies', settings))
      await dropFormerPublishers(paths.removed, this.#problems.removals, repository.stats);
  }

  get #problems(): PublisherProblems {
    return { ...this.#remover.problems, ...this.#growth.problems() };
  }

  async #readRepository(): Promise<Repository> {
    const { api, paths } = this.#context;
    const stats = await api.repositoryStats();
    const anchor = (await hasTrustAnchor(paths.data)) ? ['ta'] : [];
    const localNames = new Set([...anchor, ...(await findOwnPublishers(api, stats)).keys()]);
    return { stats, localNames };
  }
}
