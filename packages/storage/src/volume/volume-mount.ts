import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { type MountState, paths, UserError, type VolumeMount } from '@krillmanager/core';
import {
  type Argv,
  hostNames,
  ownAddresses,
  rememberedSince,
  runCommand,
  systemctl,
} from '@krillmanager/host';
import { clientsOf, endClients, type MountEntry, mountAt } from './client-process.ts';
import { heldProcesses, heldWatch } from './held-processes.ts';
import { comesBack, copiesProbe, mountProbe } from './mount-probe.ts';
import { askServer, prepareMountPoint, volumeServer } from './volume-server.ts';

const answerTimeoutMs = 3000;
/** For one last question to a mount that other processes have found silent for much longer. */
const lastWordMs = 1000;
/** The loss of another server stalls the volume for 5 to 6 s: no reason to mount it again. */
const stallTimeoutMs = 15_000;
/** A killed process normally ends within a second, on a very busy machine within half a minute. */
const releaseMs = 45_000;
/** Longer than the unit's TimeoutSec, so that systemd ends the attempt first and reports why. */
const unitTimeoutMs = 60_000;

const unit = 'var-lib-krillmanager-volume.mount';
const volumeType = 'fuse.glusterfs';

const lazyUnmountArgv = (path: string): Argv => ['umount', '--lazy', path];
/** MNT_FORCE aborts the FUSE connection. Calls that hang in it end, and so do their processes. */
const abortArgv = (path: string): Argv => ['umount', '--force', '--lazy', path];
/** umount's exit code if nothing is mounted there. */
const notMountedCode = 32;

/**
 * The volume at its mount point, through the systemd mount unit of the release.
 * @param heldMs after this time, a killed process that still exists counts as held
 */
export function volumeMount(heldMs: number = releaseMs): VolumeMount {
  const path = paths.volume;
  const probe = mountProbe(path);
  const connected = copiesProbe(path);
  const since = rememberedSince(unit);
  const monotonicMs = () => performance.now();
  const served = async () => (await clientsOf(path)).length > 0;
  const watch = { probe, served, monotonicMs, sleep };
  const held = heldWatch(() => heldProcesses(path), heldMs, monotonicMs);
  const mounted = async (): Promise<MountEntry | null> =>
    mountAt(await readFile('/proc/self/mountinfo', 'utf8'), path);

  const state = async (): Promise<MountState> => {
    if ((await mounted())?.type !== volumeType) return notMounted;
    const [answer, sinceMs, holds] = await Promise.all([
      probe(answerTimeoutMs),
      since(),
      held.tooLong(),
    ]);
    const answering = answer === 'answers';
    return { mounted: true, answering, sinceMs, ...(holds !== null && { holds }) };
  };

  const stop = async (): Promise<void> => {
    await runCommand(systemctl('stop', unit), { timeoutMs: unitTimeoutMs });
    // If the volume was remounted while the old mount was in use, the new mount covers the old one.
    while ((await mounted()) !== null) await runCommand(lazyUnmountArgv(path));
  };

  const unmount = async (): Promise<void> => {
    if ((await mounted()) !== null) await stop();
  };

  const mount = async (volume: string): Promise<void> => {
    const there = await mounted();
    if (there !== null) {
      assertOurs(there, volume);
      const hanging = await clientsOf(path);
      if ((await held.tooLong()) === null && (await comesBack(watch, stallTimeoutMs))) return;
      await endClients(path, hanging);
      held.done();
      await runCommand(abortArgv(path), { accept: [notMountedCode] });
      // systemd may not have noticed the end of the mount, and would not start an "active" unit.
      await stop();
    }
    await prepareMountPoint(path, async () => (await mounted()) !== null);
    await askServer(unit, await volumeServer(await hostNames().named(), ownAddresses()), volume);
    await runCommand(systemctl('reset-failed', unit), { accept: [1] });
    await runCommand(systemctl('start', unit), { timeoutMs: unitTimeoutMs });
    const now = await mounted();
    if (now === null) throw new UserError(`${unit} is started, but nothing is mounted at ${path}`);
    assertOurs(now, volume);
  };

  const endSilent = async (): Promise<boolean> => {
    if ((await mounted())?.type !== volumeType) return false;
    const hanging = await clientsOf(path);
    if ((await probe(lastWordMs)) !== 'silent') return false;
    await endClients(path, hanging);
    return true;
  };

  const copies = async (): Promise<readonly string[]> =>
    (await mounted())?.type === volumeType ? connected() : [];

  return { state, mount, unmount, endSilent, copies };
}

const notMounted: MountState = { mounted: false, answering: false, sinceMs: 0 };

function assertOurs({ type, source, mountPoint }: MountEntry, volume: string): void {
  if (type === volumeType && source.endsWith(`:/${volume}`)) return;
  throw new UserError(`${source} (${type}) is mounted at ${mountPoint}, not the volume ${volume}`, {
    hint: `unmount it: umount ${mountPoint}`,
  });
}
