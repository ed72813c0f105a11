import { statfs } from 'node:fs/promises';
import { minuteMs } from '@krillmanager/core';
import { findOutgrown, findOversized } from './find-oversized.ts';
import type { GuardContext, Repository } from './guard-context.ts';
import { oversizedFault, type PublisherProblems } from './publisher-faults.ts';

type GrowthProblems = Pick<PublisherProblems, 'oversized' | 'outgrown'>;

/** Reports the publishers that outgrow Krill's memory or the disk. It removes nothing. */
export function growthWatch({ paths, log, settings, can }: GuardContext) {
  const limits = can.keepsScratchLocal ? { krillMiB: settings.limits.krillMiB } : settings.limits;
  let problems: GrowthProblems = { oversized: [] };
  let recentSerials: readonly { readonly atMs: number; readonly serial: number }[] = [];

  const poll = async ({ stats: { publishers, serial }, localNames }: Repository): Promise<void> => {
    const atMs = performance.now();
    const isRecent = (each: { atMs: number; serial: number }) =>
      atMs - each.atMs < 10 * minuteMs && each.serial <= serial;
    recentSerials = [...recentSerials.filter(isRecent), { atMs, serial }];
    const { bavail, bsize } = await statfs(paths.data);
    const serials = serial - (recentSerials[0]?.serial ?? serial);
    const oversized = findOversized(publishers, { limits, freeBytes: bavail * bsize, serials }).map(
      (each) => ({ ...each, isOwn: localNames.has(each.publisher) }),
    );
    // Logged at once, so that the cause is known even if the publisher's next message crashes Krill.
    for (const entry of oversized) {
      const isKnown = problems.oversized.some(({ publisher }) => publisher === entry.publisher);
      if (!isKnown) log(oversizedFault(entry).what);
    }
    const outgrown = findOutgrown(publishers, limits);
    const ownObjects = [...localNames].reduce(
      (sum, name) => sum + (publishers[name]?.objects ?? 0),
      0,
    );
    problems = {
      oversized,
      // `isOwn`: more than half of all objects belong to this Krill's CAs.
      outgrown: outgrown && { ...outgrown, isOwn: 2 * ownObjects > outgrown.objects },
    };
  };
  return { poll, problems: () => problems };
}
