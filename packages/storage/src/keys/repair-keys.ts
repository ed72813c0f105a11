/**
 * Puts back the keys that this node's brick lacks or has damaged. It writes them through the volume,
 * which repairs all running bricks.
 *
 * Invariant: it writes only a key that the current data uses or has a file for. That is judged by a
 * brick with all changes, under the cluster's lock, so no `restore` replaces the data meanwhile.
 */
import { join } from 'node:path';
import {
  type Agents,
  accessOf,
  type Clock,
  type ClusterSettings,
  count,
  describeKeys,
  type HostFiles,
  hardwareSigners,
  type Ip,
  isPaused,
  type KrillKey,
  krillGraceSeconds,
  krillUid,
  onVolume,
  paths,
  repairOfBricks,
  restartObstacle,
  rootOnly,
  statusOfAll,
  type VolumeFiles,
  withErrorContext,
} from '@krillmanager/core';
import { leaveEvent, loadSettings, readPause } from '@krillmanager/host';
import { hasGoodBrick } from '@krillmanager/plan';
import type { JobContext } from '@krillmanager/tasks';
import type { LockContext } from '../survivors/repair-locks.ts';
import { storeKeptKeys, storeKeys } from './collect-keys.ts';
import type { KeyPorts } from './key-ports.ts';
import type { KeyStore } from './key-store.ts';

type Machine = LockContext['machine'] & {
  readonly addresses: () => readonly Ip[];
  readonly agents: Agents;
  readonly clock: Pick<Clock, 'now'>;
  readonly files: VolumeFiles;
  readonly keys: KeyPorts;
  readonly local: HostFiles;
};

export type KeyContext = JobContext<Machine> & Pick<LockContext, 'lockCluster'>;

export interface KeyReport {
  /** The keys that Krill uses, and of which no reachable node has an intact copy. */
  readonly lostKeys: readonly KrillKey[];
  /** The keys in use that this run has put back. */
  readonly restoredKeys: readonly KrillKey[];
  readonly isRestartDue: boolean;
}

/** @returns null if this node's brick may lack changes */
export async function repairKeys(
  { machine, lockCluster }: KeyContext,
  { mayRestart }: { readonly mayRestart: boolean },
): Promise<KeyReport | null> {
  const [settings, store] = [await loadSettings(machine.local), await machine.keys.openStore()];
  await storeKeptKeys(store, machine.keys.brickFiles);
  // A Krill that had read its signer's key before the loss needs no restart.
  const isRestartDue = async () =>
    (await machine.local.read(paths.restartDue)) !== null && machine.keys.hasSecondSigner();
  let damage = await findDamage(machine, settings, store);
  if (damage === null) return null;
  // The mark outlasts the run that has made it, because Krill may be registering that signer just then.
  if (!(await isRestartDue())) await machine.local.remove(paths.restartDue);
  if (damage.copies.size > 0 || (mayRestart && (await isRestartDue()))) {
    const lock = await lockCluster({ holder: repairOfBricks, isLocal: false });
    try {
      // The former holder of the lock may have put the keys back, or replaced the data.
      damage = await findDamage(machine, settings, store);
      if (damage === null) return null;
      if (damage.copies.size > 0) await putBack(machine, damage);
      if (mayRestart && (await isRestartDue())) await restartKrill(machine);
    } finally {
      await lock.release();
    }
  }
  const { missingKeys, copies } = damage;
  const lostKeys = missingKeys.filter(({ id }) => !copies.has(id));
  const restoredKeys = missingKeys.filter(({ id }) => copies.has(id));
  return { lostKeys, restoredKeys, isRestartDue: await isRestartDue() };
}

interface Damage {
  readonly missingKeys: readonly KrillKey[];
  /** Intact texts by id: of the missing keys, and of damaged ones that Krill no longer uses. */
  readonly copies: ReadonlyMap<string, string>;
}

async function findDamage(
  machine: Machine,
  settings: ClusterSettings,
  store: KeyStore,
): Promise<Damage | null> {
  const { keys, files } = machine;
  const damagedIds = await storeKeys(store, keys.brickFiles, 'all');
  if (!(await hasGoodBrick(settings, machine))) return null;
  const missingKeys = await keys.findMissing(hardwareSigners(settings).length > 0);
  const ids = [...new Set([...missingKeys.map(({ id }) => id), ...damagedIds])];
  // A node that is down puts its copy back when it returns.
  for (const [id, text] of await keys.findCopies(ids)) await store.offer(id, text);
  const copies = new Map<string, string>();
  for (const id of ids) {
    // Another brick may have it, on a node whose agent is down.
    if ((await store.read(id)) === null)
      await store.offer(id, await files.read(join(onVolume.krillKeys, id)).catch(() => null));
    const text = await store.read(id);
    if (text !== null) copies.set(id, text);
  }
  // The brick is checked again, because it may have fallen behind meanwhile.
  return ids.length === 0 || (await hasGoodBrick(settings, machine))
    ? { missingKeys, copies }
    : null;
}

const krillOwner = { uid: krillUid, gid: krillUid };

async function putBack({ files, local, clock }: Machine, damage: Damage): Promise<void> {
  const usedKeys = damage.missingKeys.filter(({ id }) => damage.copies.has(id));
  const what =
    usedKeys.length > 0 ? describeKeys(usedKeys) : count(damage.copies.size, 'unused key');
  // Only the signer's key needs a restart: Krill reads all other keys each time that it signs.
  if (usedKeys.some(({ owner }) => owner === 'signer'))
    await local.write(paths.restartDue, '', rootOnly);
  const write = async (): Promise<void> => {
    if ((await files.list(onVolume.krillKeys)).length === 0)
      await files.directory(onVolume.krillKeys, accessOf(onVolume.krillKeys));
    for (const [id, text] of damage.copies)
      await files.write(join(onVolume.krillKeys, id), text, { ...krillOwner, mode: 0o600 });
  };
  await withErrorContext(`cannot put back ${what}`, write());
  const text = `put back from the key store, because this node's brick had no intact copy: ${what}`;
  await leaveEvent(local, { atMs: clock.now(), kind: 'action', code: 'key-restore', text });
}

/** Only stops Krill. The Swarm starts the next one, unless the operator has stopped it. */
async function restartKrill(machine: Machine): Promise<void> {
  const { local, clock } = machine;
  if (isPaused('key-restart', await readPause(local), clock.now())) return;
  const { stopped, nodes } = await loadSettings(local);
  if (stopped !== true) {
    if (restartObstacle(await statusOfAll(nodes, machine.agents)) !== null) return;
    const text = "restarting Krill, because its signer's key was put back";
    await leaveEvent(local, { atMs: clock.now(), kind: 'action', code: 'key-restart', text });
    await machine.survivors.stopKrill();
    await (await machine.holdKrill(1000 * krillGraceSeconds)).release();
  }
  await local.remove(paths.restartDue);
}
