import { statfs } from 'node:fs/promises';
import { minuteMs } from '@krillmanager/core';
import { findOutgrown, findOversized, type Room } from './find-oversized.ts';
import type { GuardContext, Repository } from './guard-context.ts';
import { oversizedFault, type PublisherProblems } from './publisher-faults.ts';

type GrowthProblems = Pick<PublisherProblems, 'oversized' | 'outgrown'>;

/** Reports the publishers that outgrow Krill's memory or the disk. It removes nothing. */
export class GrowthWatch {
  readonly #context: GuardContext;
  #problems: GrowthProblems = { oversized: [] };
  #serials: readonly { readonly atMs: number; readonly serial: number }[] = [];

  constructor(context: GuardContext) {
    this.#context = context;
  }

  get problems(): GrowthProblems {
    return this.#problems;
  }

  get #limits(): Room['limits'] {
    const { settings, can } = this.#context;
    return can.keepsScratchLocal ? { krillMiB: settings.limits.krillMiB } : settings.limits;
  }

  async poll(repository: Repository): Promise<void> {
    const oversized = await this.#findOversized(repository);
    this.#problems = { oversized, outgrown: this.#findOutgrown(repository) };
  }

  async #findOversized({ stats, localNames }: Repository): Promise<PublisherProblems['oversized']> {
    const { publishers, serial } = stats;
    const { paths, log } = this.#context;
    const atMs = performance.now();
    const isRecent = (each: { atMs: number; serial: number }) =>
      atMs - each.atMs < 10 * minuteMs && each.serial <= serial;
    this.#serials = [...this.#serials.filter(isRecent), { atMs, serial }];
    const { bavail, bsize } = await statfs(paths.data);
    const serials = serial - (this.#serials[0]?.serial ?? serial);
    const room = { limits: this.#limits, freeBytes: bavail * bsize, serials };
    const entries = [];
    for (const each of findOversized(publishers, room)) {
      const oldEntry = this.#problems.oversized.find(
        ({ publisher }) => publisher === each.publisher,
      );
      const entry = { ...each, isOwn: localNames.has(each.publisher) };
      // Logged at once, so that the cause is known even if the publisher's next message crashes Krill.
      if (!oldEntry) log(oversizedFault(entry).what);
      entries.push(entry);
    }
    return entries;
  }

  #findOutgrown({ stats: { publishers }, localNames }: Repository): PublisherProblems['outgrown'] {
    const outgrown = findOutgrown(publishers, this.#limits);
    const ownObjects = [...localNames].reduce(
      (sum, name) => sum + (publishers[name]?.objects ?? 0),
      0,
    );
    return outgrown && { ...outgrown, isOwn: 2 * ownObjects > outgrown.objects };
  }
}
