import {
  type Agents,
  type Clock,
  type Fault,
  fault,
  type Glusterd,
  hostName,
  type Ip,
  messageOf,
  minuteMs,
  type PoolRecord,
  type StoragePool,
  volumeName,
} from '@krillmanager/core';
import { isFresh, watch } from '../node/periodic.ts';
import { isDrained, ownAddress, type View } from '../node/view.ts';

interface KeeperPorts {
  readonly glusterd: Pick<Glusterd, 'hasFailed' | 'restart' | 'hasDamagedPeers' | 'writePeers'>;
  readonly pool: Pick<StoragePool, 'onlineBricks'>;
  readonly agents: Pick<Agents, 'facts'>;
  readonly clock: Pick<Clock, 'now'>;
  /** The last report says that this node's copy does not run, although it is complete. */
  readonly isCopyIdle: () => boolean;
}

/** glusterd takes some seconds to start a copy, and `init` to move one. */
const idleMs = 15_000;

/**
 * Starts a glusterd that has failed, and a copy whose process has ended. systemd would wait a minute,
 * give up after six starts, and never notice the copy. A glusterd that was stopped stays stopped.
 */
export function glusterdKeeper(ports: KeeperPorts, say: (line: string) => void) {
  const { glusterd, clock } = ports;
  let idleSinceMs: number | null = null;
  let [triedAtMs, tries] = [Number.NEGATIVE_INFINITY, 0];
  let failure: readonly Fault[] = [];

  /** The report may be half a minute old, and a restart would end a copy that runs again. */
  const isStillIdle = (self: Ip): Promise<boolean> =>
    ports.pool.onlineBricks(volumeName).then(
      (online) => !online.some(({ host }) => host === hostName(self)),
      () => false,
    );

  const mend = async (nodes: readonly Ip[], self: Ip): Promise<void> => {
    if (await glusterd.hasDamagedPeers()) {
      say("writing glusterd's damaged peer files anew");
      await glusterd.writePeers(
        await askPeers(
          ports,
          nodes.filter((ip) => ip !== self),
        ),
      );
    }
    // Unlike "gluster volume start force", this starts no copy on another server, nor an empty one.
    say('starting glusterd and its copy of the volume again');
    await glusterd.restart();
  };

  return watch(0, clock.now, async (view: View) => {
    const nodes = view.memory.settings?.nodes ?? [];
    const self = ownAddress(nodes, view.addresses);
    // An operator may work on the disk of a drained server.
    if (self === null || isDrained(view)) return [];
    const nowMs = clock.now();
    idleSinceMs = ports.isCopyIdle() ? (idleSinceMs ?? nowMs) : null;
    const isIdle = idleSinceMs !== null && nowMs - idleSinceMs >= idleMs;
    if (!isIdle && !(idleSinceMs === null && (await glusterd.hasFailed().catch(() => false)))) {
      if (idleSinceMs === null) [tries, failure] = [0, []];
      return failure;
    }
    if (isFresh(nowMs - triedAtMs, Math.min(10 * minuteMs, 5000 * 2 ** tries))) return failure;
    idleSinceMs &&= nowMs;
    if (isIdle && !(await isStillIdle(self))) return failure;
    triedAtMs = nowMs;
    tries += 1;
    failure = await mend(nodes, self).then(
      () => [],
      (error) => [failsToStart(error)],
    );
    return failure;
  });
}

/** Each agent reads the identity of its own glusterd from a file, also if that one does not run. */
async function askPeers(
  { agents }: KeeperPorts,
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

const failsToStart = (error: unknown): Fault =>
  fault(
    'glusterd-fails',
    `glusterd does not start: ${messageOf(error)}`,
    'see "journalctl -u glusterd" and /var/log/glusterfs/glusterd.log; the agent goes on trying',
  );
