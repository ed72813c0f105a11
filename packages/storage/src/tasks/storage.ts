import {
  type Fault,
  fault,
  healProgress,
  hourMs,
  type Ip,
  isPeer,
  membersOnly,
  minuteMs,
  type PoolPeer,
} from '@krillmanager/core';
import type { NodeView, SharedState, Task, Writes } from '@krillmanager/tasks';
import { volumeFault } from '@krillmanager/tasks';
import { isHealing } from './healing.ts';
import { pollStorage, storagePollMs } from './poll-storage.ts';
import type { StorageTaskPorts } from './ports.ts';

const rejectionFault = (peers: readonly Ip[]): Fault =>
  fault(
    'peer-rejected',
    `GlusterFS here and on ${peers.join(', ')} reject each other`,
    'run "krillmanager init" on a manager, or see "From Debian 12 to 13" in the manual if you upgrade Debian',
  );

const noWritesFault = (failure: string): Fault =>
  volumeFault(failure) ??
  fault(
    'volume-no-writes',
    `the volume takes no writes: ${failure}`,
    'check that a majority of the bricks are up, and that their disks have free space',
  );

/** While there is a fault, the agent asks more often. */
const faultPollMs = storagePollMs / 6;

/** Polls the state of the volume. */
export function storageTasks(
  ports: StorageTaskPorts & Writes<SharedState, 'storage'>,
): readonly Task[] {
  const { isChosen, log, state } = ports;
  const healingText = healProgress(ports.monotonicMs);
  let isSettled = false;
  let hadWriteFailure = false;
  let allowedIps: readonly string[] = [];

  const pollTask: Task = {
    name: 'storage',
    everyMs: () => (isSettled ? storagePollMs : faultPollMs),
    timeoutMs: 15 * minuteMs,
    retryMs: faultPollMs,
    run: async (view) => {
      const result = await pollStorage(ports, view, isChosen('lowest-address', view));
      const { health, bricks, isBrickDown, allRun, volume, writeFailure, rejected } = result;
      if (health !== state.storage.health) log(`storage: ${health}`);
      state.storage = { health, bricks, isBrickDown, allRun, replicaCount: volume?.bricks.length };
      allowedIps = volume?.options['auth.allow']?.split(',') ?? [];
      isSettled = result.isWhole && (health === 'ok' || health === 'client');
      const faults = [
        // A single failed write may have waited for a server that just died.
        ...(writeFailure !== null && hadWriteFailure ? [noWritesFault(writeFailure)] : []),
        ...(rejected.length > 0 ? [rejectionFault(rejected)] : []),
      ];
      hadWriteFailure = writeFailure !== null;
      return { faults, notes: isHealing(ports, view) ? [healingText(result.unhealedEntries)] : [] };
    },
    explain: ({ times }) => {
      // If glusterd is busy once, the brick does not count as down. After that, the fault `brick-down` reports it.
      const health = times > 1 ? 'down' : state.storage.health;
      state.storage = { ...state.storage, health, bricks: null, isBrickDown: false };
      return {};
    },
  };

  const checkAdmitted: Task = {
    name: 'admitted',
    everyMs: 0,
    timeoutMs: minuteMs,
    run: async (view) => ({ faults: unfinishedInit(view, allowedIps) }),
  };

  let hasLeftovers = false;
  const checkLeftoverPeers: Task = {
    name: 'leftover-peers',
    roles: membersOnly,
    // Asking glusterd starts a process, so it is rare.
    everyMs: () => (hasLeftovers ? storagePollMs : hourMs),
    retryMs: 5 * minuteMs,
    timeoutMs: 15 * minuteMs,
    isNeeded: ({ volume }) => volume?.settings != null,
    dependsOn: (view) => knownServers(view).join(),
    run: async (view) => {
      const leftovers = (await ports.pool.peers()).filter(
        (peer) => !peer.connected && !knownServers(view).some((ip) => isPeer(peer, ip)),
      );
      hasLeftovers = leftovers.length > 0;
      return { notes: leftovers.map(leftoverNote) };
    },
    // Other tasks report a glusterd that does not answer.
    explain: () => ({}),
  };
  return [pollTask, checkAdmitted, checkLeftoverPeers];
}

/** The nodes, and those that an `init` is adding or removing. */
const knownServers = ({ volume }: NodeView): readonly Ip[] => [
  ...(volume?.settings?.nodes ?? []),
  ...(volume?.admitted ?? []),
];

const leftoverNote = ({ hosts: [host] }: PoolPeer): string =>
  `GlusterFS still lists the disconnected peer ${host}, which is no node; remove it with "gluster peer detach ${host} force"`;

/**
 * The first step of `init` admits a new server to the volume, and its last one shuts a removed one out.
 * glusterd's answer may be half a minute old, so the record on the volume has to agree.
 */
function unfinishedInit({ volume }: NodeView, allowedIps: readonly string[]): readonly Fault[] {
  const nodes = volume?.settings?.nodes;
  const unlistedNodes = (volume?.admitted ?? []).filter(
    (ip) => allowedIps.includes(ip) && !nodes?.includes(ip),
  );
  if (nodes === undefined || unlistedNodes.length === 0) return [];
  return [
    fault(
      'init-unfinished',
      `an "init" has begun to add or remove ${unlistedNodes.join(', ')}, and has not finished`,
      'unless it still runs, run the same command again. Without a list, "krillmanager init" removes them',
    ),
  ];
}

/** Reports foreign servers at a node's address, and bricks that are kept offline. A timer finds and blocks them. */
export const reportAdmission = ({ admission }: StorageTaskPorts): Task => ({
  name: 'admission',
  everyMs: 0,
  timeoutMs: minuteMs,
  run: async () => ({ faults: admission.faults() }),
});
