import {
  type Ip,
  type JoinMaterial,
  krillLabel,
  memberSchema,
  onVolume,
  readRecord,
  rootOnly,
  type Swarm,
  type SwarmNode,
  type VolumeFiles,
} from '@krillmanager/core';
import type { NamedLock } from '@krillmanager/host';
import { joinRequestPath } from '@krillmanager/peers/cluster-port/requests';

export interface RejoinPorts {
  readonly swarm: Swarm;
  readonly volume: VolumeFiles;
  readonly volumeLock: (command: string) => NamedLock;
}

/** A token that is unused for this long becomes invalid. The node asks again when it is back. */
const tokenValidMs = 60_000;

/** On a former manager's old entry, because an interruption may come right after its demotion. */
const wasManagerLabel = 'krillmanager.was-manager';

export type SwarmRejoin = ReturnType<typeof swarmRejoin>;

/**
 * Lets a node of the cluster that lost its Swarm membership join again. A token is on the volume
 * until the node has joined. Then its old Swarm entry is removed, and the token becomes invalid.
 */
export function swarmRejoin(
  { swarm, volume, volumeLock }: RejoinPorts,
  log: (line: string) => void,
) {
  const tokenOfferedAt = new Map<Ip, number>();

  /** The request is removed last, so that the next leader sees unfinished work. */
  const closeRequest = async (ip: Ip, outcome: string): Promise<void> => {
    if ((await volume.read(onVolume.joinMaterial)) !== null) {
      await swarm.rotateToken();
      await volume.remove(onVolume.joinMaterial);
    }
    await volume.remove(joinRequestPath(ip));
    tokenOfferedAt.delete(ip);
    log(`${ip} ${outcome}`);
  };

  const offerToken = async (ip: Ip, self: Ip, nodes: readonly Ip[], nowMs: number) => {
    const token = (await swarm.joinToken()).reveal();
    const material: JoinMaterial = { managers: [self], nodes, token };
    await volume.write(onVolume.joinMaterial, JSON.stringify(material), rootOnly);
    tokenOfferedAt.set(ip, nowMs);
    log(`${ip} asked to join the Swarm again: it has a token`);
  };

  const replaceOldEntries = async (ip: Ip, newId: string, entries: readonly SwarmNode[]) => {
    for (const { id, address, ready, role, labels } of entries) {
      if (id === newId || address !== ip || ready) continue;
      if (labels[krillLabel] !== undefined) await swarm.setLabel(newId, krillLabel, 'ok');
      if (role === 'manager') {
        await swarm.setLabel(id, wasManagerLabel, 'yes');
        // Demoted first: with one manager more, the quorum would depend on the new one.
        await swarm.setRole(id, 'worker');
      }
      if (role === 'manager' || wasManagerLabel in labels) await swarm.setRole(newId, 'manager');
      await swarm.removeNode(id);
    }
    await closeRequest(ip, 'is in the Swarm again');
  };

  /** Does one step for the node that asked. A command that changes the cluster comes first. */
  const advance = async (ip: Ip, self: Ip, nodes: readonly Ip[], nowMs: number): Promise<void> => {
    const lock = await volumeLock(`readmission of ${ip}`).tryLock();
    if (!lock.held) return;
    try {
      const entries = await swarm.nodes();
      // The node recorded its new entry in the Swarm itself.
      const member = await readRecord(volume, onVolume.member(ip), memberSchema);
      const newEntry = entries.find(({ id, ready }) => id === member?.swarmNodeId && ready);
      const offeredAtMs = tokenOfferedAt.get(ip);
      if (newEntry !== undefined) await replaceOldEntries(ip, newEntry.id, entries);
      else if (offeredAtMs === undefined) await offerToken(ip, self, nodes, nowMs);
      else if (nowMs - offeredAtMs > tokenValidMs)
        await closeRequest(ip, 'did not join: its token is void');
    } finally {
      await lock.release();
    }
  };
  return { advance };
}
