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
import { requestPath } from '@krillmanager/peers/cluster-port/requests';

export interface ReadmissionPorts {
  readonly swarm: Swarm;
  readonly volume: VolumeFiles;
  readonly volumeLock: (command: string) => NamedLock;
}

/** A token that is unused for this long becomes invalid. The node asks again when it is back. */
const openMs = 60_000;

/** On a former manager's old entry, because an interruption may come right after its demotion. */
const wasManager = 'krillmanager.was-manager';

export type Readmission = ReturnType<typeof readmission>;

/**
 * Lets a node of the cluster that lost its Swarm membership join again. A token is on the volume
 * until the node has joined. Then its old Swarm entry is removed, and the token becomes invalid.
 */
export function readmission(
  { swarm, volume, volumeLock }: ReadmissionPorts,
  say: (line: string) => void,
) {
  const openedAt = new Map<Ip, number>();

  /** The request is removed last, so that the next leader sees unfinished work. */
  const close = async (ip: Ip): Promise<void> => {
    if ((await volume.read(onVolume.joinMaterial)) !== null) {
      await swarm.rotateToken();
      await volume.remove(onVolume.joinMaterial);
    }
    await volume.remove(requestPath({ ip, wants: 'join' }));
    openedAt.delete(ip);
  };

  const admit = async (ip: Ip, self: Ip, nodes: readonly Ip[], nowMs: number): Promise<void> => {
    const opened = openedAt.get(ip);
    if (opened === undefined) {
      const token = (await swarm.joinToken()).reveal();
      const material: JoinMaterial = { managers: [self], nodes, token };
      await volume.write(onVolume.joinMaterial, JSON.stringify(material), rootOnly);
      openedAt.set(ip, nowMs);
      say(`${ip} asked to join the Swarm again: it has a token`);
    } else if (nowMs - opened > openMs) {
      await close(ip);
      say(`${ip} did not join: its token is void`);
    }
  };

  const settle = async (ip: Ip, back: SwarmNode, known: readonly SwarmNode[]): Promise<void> => {
    const old = known.filter(
      ({ id, address, ready }) => id !== back.id && address === ip && !ready,
    );
    for (const gone of old) {
      const label = gone.labels[krillLabel];
      if (label !== undefined) await swarm.setLabel(back.id, krillLabel, 'ok');
      if (gone.role === 'manager') {
        await swarm.setLabel(gone.id, wasManager, 'yes');
        // Demoted first: with one manager more, the quorum would depend on the new one.
        await swarm.setRole(gone.id, 'worker');
      }
      if (gone.role === 'manager' || wasManager in gone.labels)
        await swarm.setRole(back.id, 'manager');
      await swarm.removeNode(gone.id);
    }
    await close(ip);
    say(`${ip} is in the Swarm again`);
  };

  /** Does one step for the node that asked. A command that changes the cluster comes first. */
  const advance = async (ip: Ip, self: Ip, nodes: readonly Ip[], nowMs: number): Promise<void> => {
    const lock = await volumeLock(`readmission of ${ip}`).tryLock();
    if (!lock.held) return;
    try {
      const known = await swarm.nodes();
      // The node recorded its new entry in the Swarm itself.
      const member = await readRecord(volume, onVolume.member(ip), memberSchema);
      const back = known.find(({ id, ready }) => id === member?.swarmNodeId && ready);
      if (back === undefined) await admit(ip, self, nodes, nowMs);
      else await settle(ip, back, known);
    } finally {
      await lock.release();
    }
  };
  return { advance };
}
