import {
  budgetFault,
  defaultOf,
  type Fault,
  isOverBudget,
  messageOf,
  removesRefusedObjects,
} from '@krillmanager/core';
import type { OpenSnapshot } from '@krillmanager/krill-data';
import { actionsOf, lastActions } from '../actions.ts';
import { findLarge, findRefused, type RefusedObjects } from './find-refused.ts';
import type { GuardContext, Repository } from './guard-context.ts';
import { directoryOwners } from './own-publishers.ts';
import { type PublisherProblems, type RemovalObstacle, removedFault } from './publisher-faults.ts';
import { refusedDeltas } from './refused-deltas.ts';
import { keepCopy, readRemovals, recordRemoval } from './removed-objects.ts';
import { restrictPublishers } from './restrict-publishers.ts';

/** Krill needs at most this long to make a serial that is due. */
const serialMs = 3000;

type RemovalProblems = Omit<PublisherProblems, 'oversized' | 'outgrown'>;

/**
 * Removes objects for which validators refuse the whole repository, and lets Krill refuse that
 * publisher's next ones.
 */
export class ObjectRemover {
  readonly #context: GuardContext;
  readonly #exitSignal: AbortSignal;
  #problems: RemovalProblems = { refused: [], removals: [] };
  /** By publisher: the notification at which it had changes that were not in the snapshot yet. */
  readonly #awaitedSince = new Map<string, string>();
  /** By publisher: the notification at which a removal began. Further calls are the same action. */
  readonly #removingSince = new Map<string, string>();
  readonly #deltas: ReturnType<typeof refusedDeltas>;
  #isSessionOverBudget = false;

  constructor(context: GuardContext, exitSignal: AbortSignal) {
    this.#context = context;
    this.#exitSignal = exitSignal;
    this.#deltas = refusedDeltas(context, exitSignal);
  }

  get problems(): RemovalProblems {
    return this.#problems;
  }

  get budgetFaults(): readonly Fault[] {
    return [
      ...(this.#isSessionOverBudget ? [budgetFault('session-reset')] : []),
      ...(this.#problems.refused.some(({ obstacle }) => obstacle === 'budget')
        ? [budgetFault('object-remove')]
        : []),
    ];
  }

  /** @param snapshot null if it was checked before, and had no refused object */
  async poll(
    snapshot: OpenSnapshot | null,
    repository: Repository,
    notification: string,
  ): Promise<void> {
    const refused =
      snapshot === null ? [] : await this.#removeAll(snapshot, repository, notification);
    this.#problems = { ...this.#problems, refused };
    await this.restrict(repository);
  }

  /** Begins a new session if the deltas still have objects that were removed. */
  async dropDeltas(): Promise<void> {
    const publishers = this.#problems.refused.map(({ publisher }) => publisher);
    this.#isSessionOverBudget = (await this.#deltas.drop(publishers)) === 'over-budget';
  }

  /** A publisher is restricted as long as it has a recorded removal. A failure stops no removal. */
  async restrict({ stats, localNames }: Repository): Promise<void> {
    const { api, can, paths, settings, log } = this.#context;
    const removals = await readRemovals(paths.removed).catch(() => this.#problems.removals);
    this.#problems = { ...this.#problems, removals };
    const oldRestrictions = this.#problems.restrictions ?? new Map();
    if (!can.limitsObjects || !removesRefusedObjects(settings)) return;
    if (removals.length + oldRestrictions.size === 0) return;
    try {
      const customers = removals
        .map(({ publisher }) => publisher)
        .filter((name) => !localNames.has(name));
      const maxUriLength = defaultOf('maxUriLength', settings);
      const restrictions = await restrictPublishers(api, customers, stats, maxUriLength);
      this.#problems = { ...this.#problems, restrictions };
    } catch (error) {
      log(`cannot tell Krill which objects to refuse, and will try again: ${messageOf(error)}`);
    }
  }

  async #removeAll(snapshot: OpenSnapshot, repository: Repository, notification: string) {
    const { stats, localNames } = repository;
    const publishers = directoryOwners(stats);
    const maxUriLength = defaultOf('maxUriLength', this.#context.settings);
    const base = stats.rsync_base;
    const find = (anchorUris: readonly string[]) =>
      findRefused(snapshot.objects, base, publishers, maxUriLength, new Set(anchorUris));
    const byDirectory = find([]);
    // A stranger named "ta" can write into any directory, so only Krill knows which objects it has.
    const hasForeignAnchor = publishers.has('ta') && !localNames.has('ta');
    const refusals =
      hasForeignAnchor && byDirectory.length > 0
        ? find(await this.#context.api.publishedUris('ta'))
        : byDirectory;
    this.#problems = { ...this.#problems, large: findLarge(snapshot.objects, base, publishers) };
    const names = refusals.map(({ publisher }) => publisher);
    for (const notifications of [this.#awaitedSince, this.#removingSince])
      for (const publisher of notifications.keys())
        if (!names.includes(publisher)) notifications.delete(publisher);
    if (removesRefusedObjects(this.#context.settings)) await this.#deltas.add(stats.session, names);
    const entries = [];
    for (const offender of refusals) {
      const obstacle =
        this.#obstacle(offender, repository, notification) ??
        (await this.#remove(snapshot, offender, repository, notification).catch(
          (error: unknown) => ({ failure: messageOf(error).slice(0, 200) }),
        ));
      entries.push({ ...offender, obstacle });
    }
    return entries;
  }

  /** Why the objects cannot be removed now; undefined if they can. */
  #obstacle(offender: RefusedObjects, { stats, localNames }: Repository, notification: string) {
    const { settings, delayMs } = this.#context;
    const { publisher, targets, objects, size } = offender;
    // Without its manifest, a CA of the operator would lose its ROAs at all validators.
    if (localNames.has(publisher)) return 'own';
    if (targets.length === 0) return 'shared';
    if (!removesRefusedObjects(settings)) return 'off';
    const currentStats = stats.publishers[publisher];
    if (currentStats?.objects === objects && currentStats.size === size) return undefined;
    // The statistics differ from the snapshot, so the publisher may have replaced the object by a valid one, of
    // which we have no copy. Wait until the next serial appears or is overdue.
    const firstNotification = this.#awaitedSince.get(publisher);
    const mayStillCome = Date.now() < Date.parse(stats.last_update) + delayMs + serialMs;
    if (firstNotification !== undefined && (firstNotification !== notification || !mayStillCome))
      return undefined;
    this.#awaitedSince.set(publisher, notification);
    return 'pending';
  }

  /** Shortly after a serial, Krill only stages a deletion. A later call makes the serial. */
  async #remove(
    snapshot: OpenSnapshot,
    offender: RefusedObjects,
    repository: Repository,
    notification: string,
  ): Promise<RemovalObstacle> {
    const { api, paths } = this.#context;
    const actions = actionsOf(this.#context);
    const isInProgress = this.#removingSince.get(offender.publisher) === notification;
    if (!isInProgress && !actions.permits('object-remove'))
      return isOverBudget('object-remove', lastActions(this.#context), Date.now())
        ? 'budget'
        : 'paused';
    const removal = await keepCopy(paths.removed, snapshot, offender, this.#exitSignal);
    await recordRemoval(paths.removed, removal, this.#exitSignal);
    // Restrict before the deletion, or the object may be back at once.
    await this.restrict(repository);
    this.#awaitedSince.delete(offender.publisher);
    const failures: unknown[] = [];
    for (const target of offender.targets) {
      this.#exitSignal.throwIfAborted();
      // Krill also answers with an error if it has deleted this target, but cannot write another object
      // as a file.
      await api.deleteObjects(target).catch((error: unknown) => failures.push(error));
    }
    if (failures.length === offender.targets.length) throw failures[0];
    if (!isInProgress) actions.record('object-remove', removedFault(removal).what);
    this.#removingSince.set(offender.publisher, notification);
    return 'pending';
  }
}
