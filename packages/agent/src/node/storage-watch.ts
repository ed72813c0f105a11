import { count, type Fault, fault, type Ip, type StorageHealth } from '@krillmanager/core';
import type { Logger } from 'pino';
import { volumeFault } from './explain-error.ts';
import type { NodePorts } from './node-ports.ts';
import { periodic } from './periodic.ts';
import { pollStorage, storagePollMs, type VolumeCopies } from './poll-storage.ts';
import type { View } from './view.ts';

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
    /** The progress of a copy that is being filled. */
    note: null as string | null,
  };
  let isWhole = false;
  /** Consecutive polls that failed. */
  let failures = 0;
  let unwritten: string | null = null;

  /** While there is a fault, a report is read more often than it is written. */
  const restMs = (_view: View, polls: boolean): number => {
    const isKnown = !['absent', 'down', 'rejected'].includes(found.health);
    const isSettled = isKnown && (polls || isWhole) && failures === 0;
    return isSettled ? storagePollMs : storagePollMs / 6;
  };

  /** A single failed write may have waited for a server that just died. Two in a row count. */
  const noteWrite = (failure: string | null): void => {
    const lasts = failure !== null && unwritten !== null;
    found.faults = lasts ? [noWrites(failure)] : [];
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
      isWhole = seen.whole;
      found.note = seen.health === 'healing' ? healingText(seen.lacking) : null;
      failures = 0;
      noteWrite(seen.unwritten);
      if (seen.rejected.length > 0) found.faults = [...found.faults, rejection(seen.rejected)];
    } catch (error) {
      // If glusterd is busy once, the copy does not count as down.
      failures += 1;
      if (failures > 1) found.health = 'down';
      found.copies = null;
      isWhole = false;
      log.warn({ error: String(error) }, 'storage not polled');
    }
  };
  return Object.assign(found, { look: periodic(restMs, ports.clock.now, poll) });
}
