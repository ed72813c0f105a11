import { hostName, type Ip, minuteMs, type PoolRecord, volumeName } from '@krillmanager/core';
import { backOff, failsAs, isDrained, selfOf, settingsOf, type Task } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/** glusterd takes some seconds to start a brick, and `init` to move one. */
const startGraceMs = 15_000;

/**
 * Starts a glusterd that has failed, and a brick whose process has exited. systemd would wait a minute,
 * give up after six starts, and never notice the brick. A glusterd that was stopped stays stopped.
 */
export function restartGlusterd(ports: StorageTaskPorts): Task {
  const { glusterd, pool, log, actions, state } = ports;
  const graceMs = (): number => (state.storage.isBrickDown ? startGraceMs : 0);
  const everyMs = (count: number): number =>
    Math.max(graceMs(), backOff(10_000, 10 * minuteMs)(count));

  /** The report may be half a minute old, and a restart would kill a brick that runs again. */
  const isStillDown = (self: Ip): Promise<boolean> =>
    pool.onlineBricks(volumeName).then(
      (online) => !online.some(({ host }) => host === hostName(self)),
      () => false,
    );

  return {
    name: 'glusterd',
    everyMs,
    timeoutMs: 10 * minuteMs,
    // An operator may work on the disk of a drained server.
    isNeeded: async (view) =>
      selfOf(view) !== null &&
      !isDrained(view) &&
      actions.permits('glusterd-restart') &&
      (state.storage.isBrickDown || glusterd.hasFailed().catch(() => false)),
    firstAfterMs: graceMs,
    retryMs: everyMs,
    run: async (view) => {
      const self = selfOf(view);
      if (self === null || (state.storage.isBrickDown && !(await isStillDown(self)))) return;
      if (await glusterd.hasDamagedPeers()) {
        log("writing glusterd's damaged peer files anew");
        const others = settingsOf(view).nodes.filter((ip) => ip !== self);
        await glusterd.writePeers(await askPeers(ports, others));
      }
      // Unlike "gluster volume start force", this starts no brick on another server, nor an empty one.
      const cause = state.storage.isBrickDown ? 'the brick does not run' : 'glusterd has failed';
      actions.record('glusterd-restart', `starting glusterd and its brick again: ${cause}`);
      await glusterd.restart();
    },
    explain: failsAs(
      'glusterd-fails',
      'glusterd does not start: ',
      'see "journalctl -u glusterd" and /var/log/glusterfs/glusterd.log; the agent keeps trying',
    ),
  };
}

/** Each agent reads the identity of its own glusterd from a file, even if that glusterd does not run. */
async function askPeers(
  { agents }: StorageTaskPorts,
  others: readonly Ip[],
): Promise<PoolRecord['members']> {
  return Promise.all(
    others.map(async (ip) => {
      const facts = await agents.facts(ip);
      const uuid = facts?.glusterUuid ?? facts?.gluster?.uuid;
      if (uuid === undefined)
        throw new Error(`its peer files are damaged, and ${ip} does not answer`);
      return { ip, uuid };
    }),
  );
}
