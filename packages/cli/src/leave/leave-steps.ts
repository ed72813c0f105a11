import {
  agentUnit,
  type Brick,
  type Ip,
  ipOfHost,
  isPeer,
  type PoolPeer,
  paths,
  volumeName,
} from '@krillmanager/core';
import { forgetTerms } from '@krillmanager/machine/enrolment/enrolment-terms';
import type { Machine } from '@krillmanager/machine/machine';
import type { SevereAct } from '../run/confirm.ts';

export type LeavingMachine = Pick<
  Machine,
  | 'units'
  | 'containers'
  | 'swarm'
  | 'mount'
  | 'glusterd'
  | 'names'
  | 'local'
  | 'storageTls'
  | 'role'
>;

export interface LeaveStep {
  readonly kind: string;
  readonly what: string;
  readonly run: () => Promise<void>;
}

/** The steps that take this server out of its cluster, in their order. Each can be repeated. */
export function leaveSteps(machine: LeavingMachine, exit: PoolExit): readonly LeaveStep[] {
  const { units, containers, swarm, mount, glusterd, names } = machine;
  const removeNames = 'remove the names of the nodes from /etc/hosts';
  const what = 'leave the storage pool: glusterd forgets its peers, its volumes and its identity';
  const stop = [
    { kind: 'agent.disable', what: 'stop the agent', run: () => units.disable(agentUnit) },
    { kind: 'serving.remove', what: 'stop serving', run: () => removeAll(containers) },
  ];
  const lastStep = { kind: 'cluster.forget', run: () => forget(machine) };
  if (machine.role === 'mirror')
    return [...stop, { ...lastStep, what: "delete the mirror's files" }];
  return [
    ...stop,
    { kind: 'swarm.leave', what: 'leave the Swarm', run: () => swarm.leave() },
    { kind: 'volume.unmount', what: 'unmount the volume', run: () => mount.unmount() },
    ...(exit.leaves ? [{ kind: 'pool.leave', what, run: () => glusterd.forgetPool() }] : []),
    // A server that stays in the pool keeps the host names: GlusterFS needs them, also to remove that server.
    ...(staysInPool(exit)
      ? []
      : [{ kind: 'names.assign', what: removeNames, run: () => names.assign([]) }]),
    { ...lastStep, what: 'forget the cluster' },
  ];
}

async function removeAll(containers: Machine['containers']): Promise<void> {
  for (const { name } of await containers.list()) await containers.remove(name);
}

/** The last step, because the command can be repeated only while this data exists. */
async function forget({ local, storageTls }: LeavingMachine): Promise<void> {
  await storageTls.close();
  for (const path of [paths.serving, paths.publish, paths.mirror, paths.local])
    await local.remove(path);
  await forgetTerms(local);
}

export interface PoolExit {
  /** This server removes itself from its storage pool. */
  readonly leaves: boolean;
  /** What this means, or why the server stays and what to do. Null if it is in no pool. */
  readonly explanation: string | null;
}

export const staysInPool = ({ leaves, explanation }: PoolExit): boolean =>
  !leaves && explanation !== null;

const stays = (explanation: string): PoolExit => ({ leaves: false, explanation });

/**
 * Decides whether this server can remove itself from its storage pool. It stays if it has a brick of a
 * volume that is in use, because `init` has to remove that brick. It also stays if it has data of a
 * volume that is not ours.
 * @param isOutlived the cluster went on without this server, so its volume is not in use any more
 */
export async function poolExit(
  { pool, glusterd }: Pick<Machine, 'pool' | 'glusterd'>,
  isOutlived = false,
): Promise<PoolExit> {
  if (!(await glusterd.isPooled())) return { leaves: false, explanation: null };
  const peers = await pool.peers().catch(() => null);
  if (peers === null) {
    return stays(
      'it stays in its storage pool, because glusterd does not answer: run "systemctl start glusterd", then this command again',
    );
  }
  const others = peers.map(({ hosts }) => hosts[0]).join(', ');
  const volumes = await Promise.all((await glusterd.volumes()).map((name) => pool.volume(name)));
  const volumesWithBrick = volumes.flatMap((volume) =>
    volume?.bricks.some((brick) => isHere(brick, peers)) ? [volume.name] : [],
  );
  const foreignVolumes = volumesWithBrick.filter((name) => name !== volumeName);
  if (foreignVolumes.length > 0) {
    return stays(
      `it stays in the storage pool of ${others}, because it has data of the volume ${foreignVolumes.join(', ')}: remove its bricks, then run "gluster peer detach" for this server on another one`,
    );
  }
  const isUsed = peers.some(({ state, connected }) => state === 'member' && connected);
  if (volumesWithBrick.length > 0 && isUsed && !isOutlived) {
    return stays(
      `its brick stays in use by ${others}, until "krillmanager init" on a manager removes this server`,
    );
  }
  return {
    leaves: true,
    explanation: `it leaves the storage pool of ${others}: glusterd is stopped, its records of peers and volumes and its own identity are deleted, and it is started again`,
  };
}

/** A brick is here if no peer has its host name: glusterd does not list its own names. */
function isHere({ host }: Brick, peers: readonly PoolPeer[]): boolean {
  const ip = ipOfHost(host);
  return !peers.some((peer) => peer.hosts.includes(host) || (ip !== null && isPeer(peer, ip)));
}

const backupFirst = `it can make no backup afterwards: unless other nodes have Krill's keys, run "krillmanager backup" first`;

export const confirmationFor = (
  self: Ip | null,
  { explanation }: PoolExit,
  hasBrick: boolean,
): SevereAct => ({
  what: `Leaving the cluster`,
  warnings: [
    `${self ?? 'this server'} stops serving RRDP and rsync, and Krill if it runs here`,
    'it leaves its Docker Swarm, even if the other nodes then lose their quorum',
    ...(explanation === null ? [] : [explanation]),
    `the files that it serves and its records of the cluster are deleted${hasBrick ? `; ${paths.brick} and ${paths.keyStore} are kept` : ''}`,
    ...(hasBrick ? [backupFirst] : []),
  ],
  word: 'leave',
});

export const confirmationOnMirror: SevereAct = {
  what: 'Ending the mirror',
  warnings: [
    'this server stops serving RRDP and rsync',
    'the files that it serves, its settings and its certificate are deleted',
  ],
  word: 'leave',
};

export const brickLeftNote = `  Its brick is left in ${paths.brick}, and its key store in ${paths.keyStore}. They may be the last copy of Krill's keys.\n  Rename the brick to brick.old before this server joins a cluster.\n`;
