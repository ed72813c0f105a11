// Tasks for the key store: a copy of Krill's private keys outside GlusterFS, on each node with a data brick.
import { dayMs, describeKeys, fault, hourMs, messageOf, minuteMs } from '@krillmanager/core';
import { backOff, type Findings, failsAfter, selfOf, type Task } from '@krillmanager/tasks';
import { repairKeysJob } from '../jobs.ts';
import { storeKeys } from '../keys/collect-keys.ts';
import type { KeyReport } from '../keys/repair-keys.ts';
import type { StorageTaskPorts } from './ports.ts';

export const keyTasks = (ports: StorageTaskPorts): readonly Task[] => [
  storeNewKeys(ports),
  watchKeys(ports),
  repairStore(ports),
  handOverKeys(ports),
];

/** Listing thousands of keys is the costly part, so it is left out while their directory is unchanged. */
function storeNewKeys({ keys }: StorageTaskPorts): Task {
  // The directory's ctime at the last two complete listings. That time is coarse, so a key may arrive
  // after one listing without changing it.
  let listedCtimes: readonly (number | null)[] = [];
  return {
    name: 'key-store',
    everyMs: 10_000,
    timeoutMs: hourMs,
    isNeeded: async () => (await keys.hasDataBrick()) === true,
    run: async () => {
      const changedAt = await keys.changedAt();
      if (listedCtimes.length === 2 && listedCtimes.every((each) => each === changedAt)) return;
      // A key that is being healed is not intact yet.
      const damagedIds = await storeKeys(await keys.openStore(), keys.brickFiles, 'new');
      listedCtimes = damagedIds.length > 0 ? [] : [...listedCtimes.slice(-1), changedAt];
    },
  };
}

/** The job reads the state of every CA, so it runs only if a key or Krill's data has been replaced. */
function watchKeys({ actions, collectEvents, jobs, keys, monotonicMs }: StorageTaskPorts): Task {
  let lastReport: (KeyReport & { readonly fingerprint: string; readonly atMs: number }) | null =
    null;
  let vanishingKeys: KeyReport['restoredKeys'] = [];
  return {
    name: 'keys',
    everyMs: 2 * minuteMs,
    firstAfterMs: minuteMs / 2,
    retryMs: minuteMs / 2,
    timeoutMs: 2 * hourMs,
    isNeeded: async ({ volume }) => volume !== null && (await keys.hasDataBrick()) === true,
    run: async () => {
      const [fingerprint, atMs] = [await keys.fingerprint(), monotonicMs()];
      const mayRestart = actions.permits('key-restart', {
        isDue: lastReport?.isRestartDue === true,
      });
      // A lost key also stops being a fault when its CA is deleted.
      const maxAgeMs = lastReport?.lostKeys.length ? 5 * minuteMs : dayMs;
      // After a repair, the fingerprint is that of the damage. So it would hide the same loss a second time.
      const isCurrent =
        lastReport?.fingerprint === fingerprint &&
        lastReport.restoredKeys.length === 0 &&
        atMs - lastReport.atMs < maxAgeMs;
      if (!isCurrent || (lastReport?.isRestartDue && mayRestart)) {
        const report = await jobs.run(repairKeysJob, { mayRestart }).finally(collectEvents);
        if (report !== null) {
          const formerIds = new Set(lastReport?.restoredKeys.map(({ id }) => id));
          vanishingKeys = report.restoredKeys.filter(({ id }) => formerIds.has(id));
          lastReport = { ...report, fingerprint, atMs };
        }
      }
      return lastReport === null ? {} : findingsOf(lastReport, vanishingKeys);
    },
    explain: failsAfter(5 * minuteMs, 'keys'),
  };
}

/** Fills the store while the volume is away, and no job runs: the heal afterwards may delete a key from the brick. */
function repairStore({ keys }: StorageTaskPorts): Task {
  let lastFingerprint: string | null = null;
  return {
    name: 'key-store-check',
    everyMs: 2 * minuteMs,
    timeoutMs: hourMs,
    isNeeded: async ({ volume }) => volume === null && (await keys.hasDataBrick()) === true,
    run: async () => {
      const fingerprint = await keys.fingerprint();
      if (fingerprint !== lastFingerprint)
        await storeKeys(await keys.openStore(), keys.brickFiles, 'all');
      lastFingerprint = fingerprint;
    },
  };
}

function findingsOf(
  { lostKeys, isRestartDue }: KeyReport,
  vanishingKeys: KeyReport['restoredKeys'],
): Findings {
  const what = `no running node has an intact copy of ${describeKeys(lostKeys)}`;
  const remedy =
    'start the nodes that are down, or take the key from a backup: see "krillmanager explain key-lost"';
  const restartNote = `Krill's restart for its signer's key waits for a leader of the Swarm, is paused, or is over its budget: it may be unable to sign until then`;
  return {
    faults: [
      ...(lostKeys.length > 0 ? [fault('key-lost', what, remedy)] : []),
      ...(vanishingKeys.length > 0
        ? [
            fault(
              'key-lost',
              `${describeKeys(vanishingKeys)} had to be put back twice in a row`,
              'find the program that deletes or changes files in the brick, such as a virus scanner',
            ),
          ]
        : []),
    ],
    notes: isRestartDue ? [restartNote] : [],
  };
}

/** A node has lost its data brick to another one, or has become the arbiter. */
const handOverKeys = ({ keys }: StorageTaskPorts): Task => ({
  name: 'key-handover',
  everyMs: minuteMs,
  retryMs: backOff(10_000, hourMs),
  timeoutMs: 2 * hourMs,
  run: async (view) => {
    const self = selfOf(view);
    if (self === null || (await keys.hasDataBrick()) !== false) return;
    if ((await (await keys.openStore()).list()).length > 0) await keys.handOver(self);
  },
  explain: ({ error }) => ({
    notes: [`this node has no data brick, and still has its key store: ${messageOf(error)}`],
  }),
});
