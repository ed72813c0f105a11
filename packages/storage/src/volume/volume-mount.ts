import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { type MountState, paths, UserError, type VolumeMount } from '@krillmanager/core';
import {
  type Argv,
  hostNames,
  type MountEntry,
  mountAt,
  ownAddresses,
  rememberedSince,
  runCommand,
  systemctl,
} from '@krillmanager/host';
import { clientsOf, killClients } from './client-process.ts';
import { heldProcesses, heldWatch } from './held-processes.ts';
import { answersWithin, connectedBricksProbe, mountProbe } from './mount-probe.ts';
import { prepareMountPoint, volumeServer, writeDropIn } from './volume-server.ts';

const answerTimeoutMs = 3000;
/** The timeout of one last probe of a mount that other processes have found silent for much longer. */
const lastProbeMs = 1000;
/** The loss of another server stalls the volume for 5 to 6 s: no reason to mount it again. */
const stallTimeoutMs = 15_000;
/** A killed process normally exits within a second, on a very busy machine within half a minute. */
const maxExitMs = 45_000;
/** Longer than the unit's TimeoutSec, so that systemd ends the attempt first and reports why. */
const unitTimeoutMs = 60_000;

export const mountUnit = 'var-lib-krillmanager-volume.mount';
const volumeType = 'fuse.glusterfs';

const lazyUnmountArgv = (path: string): Argv => ['umount', '--lazy', path];
/** MNT_FORCE aborts the FUSE connection. Calls that hang in it end, and so do their processes. */
const abortArgv = (path: string): Argv => ['umount', '--force', '--lazy', path];
/** umount's exit code if nothing is mounted there. */
const notMountedCode = 32;

/** The volume at its mount point, through the systemd mount unit of the release. */
export function volumeMount(releaseMs = maxExitMs): VolumeMount {
  const path = paths.volume;
  const probe = mountProbe(path);
  const probeBricks = connectedBricksProbe(path);
  const mountedSince = rememberedSince(mountUnit);
  const monotonicMs = () => performance.now();
  const served = async () => (await clientsOf(path)).length > 0;
  const watch = { probe, served, monotonicMs, sleep };
  const heldTracker = heldWatch(() => heldProcesses(path), releaseMs, monotonicMs);
  const readMount = async (): Promise<MountEntry | null> =>
    mountAt(await readFile('/proc/self/mountinfo', 'utf8'), path);

  const state = async (): Promise<MountState> => {
    if ((await readMount())?.type !== volumeType) return notMounted;
    const [answer, sinceMs, holds] = await Promise.all([
      probe(answerTimeoutMs),
      mountedSince(),
      heldTracker.tooLong(),
    ]);
    const answering = answer === 'answers';
    return { mounted: true, answering, sinceMs, ...(holds !== null && { holds }) };
  };

  const stop = async (): Promise<void> => {
    await runCommand(systemctl('stop', mountUnit), { timeoutMs: unitTimeoutMs });
    // If the volume was remounted while the old mount was in use, the new mount covers the old one.
    while ((await readMount()) !== null) await runCommand(lazyUnmountArgv(path));
  };

  const unmount = async (): Promise<void> => {
    if ((await readMount()) !== null) await stop();
  };

  const mount = async (volume: string): Promise<void> => {
    const oldMount = await readMount();
    if (oldMount !== null) {
      assertOurs(oldMount, volume);
      const clientPids = await clientsOf(path);
      if ((await heldTracker.tooLong()) === null && (await answersWithin(watch, stallTimeoutMs)))
        return;
      await killClients(path, clientPids);
      heldTracker.done();
      await runCommand(abortArgv(path), { accept: [notMountedCode] });
      // systemd may not have noticed the end of the mount, and would not start an "active" unit.
      await stop();
    }
    await prepareMountPoint(path, async () => (await readMount()) !== null);
    await writeDropIn(
      mountUnit,
      await volumeServer(await hostNames().named(), ownAddresses()),
      volume,
    );
    await runCommand(systemctl('reset-failed', mountUnit), { accept: [1] });
    await runCommand(systemctl('start', mountUnit), { timeoutMs: unitTimeoutMs });
    const newMount = await readMount();
    if (newMount === null)
      throw new UserError(`${mountUnit} is started, but nothing is mounted at ${path}`);
    assertOurs(newMount, volume);
  };

  const endSilent = async (): Promise<boolean> => {
    if ((await readMount())?.type !== volumeType) return false;
    const clientPids = await clientsOf(path);
    if ((await probe(lastProbeMs)) !== 'silent') return false;
    await killClients(path, clientPids);
    return true;
  };

  const connectedBricks = async (): Promise<readonly string[]> =>
    (await readMount())?.type === volumeType ? probeBricks() : [];

  return { state, mount, unmount, endSilent, connectedBricks };
}

const notMounted: MountState = { mounted: false, answering: false, sinceMs: 0 };

function assertOurs({ type, source, mountPoint }: MountEntry, volume: string): void {
  if (type === volumeType && source.endsWith(`:/${volume}`)) return;
  throw new UserError(`${source} (${type}) is mounted at ${mountPoint}, not the volume ${volume}`, {
    hint: `unmount it: umount ${mountPoint}`,
  });
}
