import { count, type Fault, fault, type Ip, type StorageHealth } from '@krillmanager/core';
import type { Logger } from 'pino';
import { volumeFault } from '../node/explain-error.ts';
import type { NodePorts } from '../node/node-ports.ts';
import { periodic } from '../node/periodic.ts';
import type { View } from '../node/view.ts';
import { pollStorage, storagePollMs, type VolumeCopies } from './poll-storage.ts';

const rejection = (peers: readonly Ip[]): Fault =>
  fault(
    'peer-rejected',
    `GlusterFS here and on ${peers.join(', ')} reject each other`,
    'run "krillmanager init" on a manager, or see "From Debian 12 to 13" in the manual if you upgrade Debian',
  );

const noWrites = (failure: string): Fault =>
  volumeFault(failure) ??
  fault(
    'volume-no-writes',
    `the volume takes no writes: ${failure}`,
    'see whether most copies are up, and whether their disks have room',
  );

const healingText = (entries: number): string =>
  `a copy of the volume is being filled: ${count(entries, 'known file')} to go`;

/** The last known state of the volume. It polls beside the agent's loop. */
export function storageWatch(ports: NodePorts, log: Logger) {
  const found = {
    health: 'absent' as StorageHealth,
    /** Set if the volume accepts no writes, or GlusterFS rejects a peer. */
    faults: [] as readonly Fault[],
    /** Only one agent of the cluster knows them. */
    copies: null as VolumeCopies | null,
    copyCount: undefined as number | undefined,
    /** This node's copy was complete, and does not run. */
    isIdle: false,
    /** The progress of a copy that is being filled. */
    note: null as string | null,
  };
  let isWhole = false;
  let ofPoll: readonly Fault[] = [];
  let admitted: readonly string[] = [];
  /** Consecutive polls that failed. */
  let failures = 0;
  let unwritten: string | null = null;

  /** While there is a fault, the agent looks more often. */
  const restMs = (): number => {
    const isKnown = !['absent', 'down', 'rejected', 'healing'].includes(found.health);
    const isSettled = isKnown && isWhole && failures === 0;
    return isSettled ? storagePollMs : storagePollMs / 6;
  };

  /** A single failed write may have waited for a server that just died. Two in a row count. */
  const noteWrite = (failure: string | null): void => {
    const lasts = failure !== null && unwritten !== null;
    ofPoll = lasts ? [noWrites(failure)] : [];
    if (failure !== null) log.warn({ error: failure }, 'storage not reported');
    unwritten = failure;
  };

  /** @param polls whether this agent asks glusterd for all others */
  const poll = async (view: View, polls: boolean): Promise<void> => {
    try {
      const seen = await pollStorage(ports, view, polls);
      if (seen.health !== found.health) log.info({ storage: seen.health }, 'storage');
      found.health = seen.health;
      found.copies = seen.copies;
      found.isIdle = seen.isIdle;
      found.copyCount = seen.volume?.bricks.length;
      admitted = seen.volume?.options['auth.allow']?.split(',') ?? [];
      isWhole = seen.whole;
      found.note = seen.health === 'healing' ? healingText(seen.lacking) : null;
      failures = 0;
      noteWrite(seen.unwritten);
      if (seen.rejected.length > 0) ofPoll = [...ofPoll, rejection(seen.rejected)];
    } catch (error) {
      // If glusterd is busy once, the copy does not count as down.
      failures += 1;
      if (failures > 1) found.health = 'down';
      found.copies = null;
      found.isIdle = false;
      isWhole = false;
      log.warn({ error: String(error) }, 'storage not polled');
    }
  };
  const pollNow = periodic<[View, boolean]>(restMs, ports.clock.now, poll);
  const look = async (view: View, polls: boolean): Promise<void> => {
    found.faults = [...ofPoll, ...unfinishedInit(view, admitted)];
    await pollNow(view, polls);
    found.faults = [...ofPoll, ...unfinishedInit(view, admitted)];
  };
  return Object.assign(found, { look });
}

/**
 * The first step of `init` admits a new server to the volume, and its last one shuts a removed one out.
 * glusterd's answer may be half a minute old, so the record on the volume has to agree.
 */
export function unfinishedInit({ volume }: View, admitted: readonly string[]): readonly Fault[] {
  const nodes = volume?.settings?.nodes;
  const others = (volume?.admitted ?? []).filter(
    (ip) => admitted.includes(ip) && !nodes?.includes(ip),
  );
  if (nodes === undefined || others.length === 0) return [];
  return [
    fault(
      'init-unfinished',
      `an "init" has begun to add or remove ${others.join(', ')}, and has not ended`,
      'unless it still runs, run the same command again. Without a list, "krillmanager init" removes them',
    ),
  ];
}
