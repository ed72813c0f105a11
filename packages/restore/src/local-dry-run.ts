import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { OpenedBackup } from '@krillmanager/backup/archive/open-backup';
import {
  type ClusterSettings,
  type Containers,
  type DryRun,
  dryRunPaths,
  executable,
  hardwareSigners,
  krillSpec,
  localScratch,
  mebibyte,
  printable,
  readable,
  releaseDir,
  tmpfs,
  UserError,
  writable,
} from '@krillmanager/core';
import { imagesToLoad, loadImages } from '@krillmanager/docker';
import {
  type InstalledRelease,
  installedRelease,
  removeTree,
  runContainer,
} from '@krillmanager/host';
import {
  checkManifests,
  convertData,
  copyForTrial,
  findGone,
  findOtherParties,
  lowerKrillVersion,
  moveService,
} from '@krillmanager/krill-data';
import { tryKrillOffline } from '@krillmanager/trial/try-krill-offline';
import { completeKeys } from './complete-keys.ts';
import type { RestorePorts } from './ports.ts';

type Ports = Pick<RestorePorts, 'containers' | 'local' | 'clock'>;

/** @param directory of a release that is not installed yet */
export async function loadedRelease(ports: Ports, directory?: string): Promise<InstalledRelease> {
  const release = await installedRelease(directory);
  // Before `init`, no agent has loaded Krill's image.
  const missing = await imagesToLoad([release.images.krill], ports);
  const all = Object.values(release.images);
  if (missing.length > 0) await loadImages(await release.imageArchive(), all, ports);
  return release;
}

export const tryKrillHere = (ports: Ports) => async (settings: ClusterSettings, secrets: string) =>
  tryKrillOffline(settings, secrets, await loadedRelease(ports), ports);

/**
 * Converts the unpacked data in place, so that it fits this cluster: that data is what is restored.
 * Then tries a copy of it with a real Krill that has no network.
 * @param work a directory for the temporary copy
 * @throws UserError that names the file, the key or the CA
 */
export const localDryRun =
  (ports: Ports & Pick<RestorePorts, 'currentData' | 'keys'>) =>
  async (backup: OpenedBackup, work: string, settings: ClusterSettings) => {
    const release = await loadedRelease(ports);
    const { containers } = ports;
    const { data } = backup;
    const { domains, uris } = settings;
    const krillVersion = await lowerKrillVersion(backup, release.krillVersion);
    await convertData({ data, krillVersion }, work, { containers, release, settings });
    await checkManifests(data);
    const hasHsm = hardwareSigners(settings).length > 0;
    const keyWarnings = await completeKeys(backup, hasHsm, ports.keys);
    const formerAddress = await moveService(data, domains, uris.rsyncModule);
    const copy = join(work, 'rehearsal');
    await copyForTrial(data, copy);
    const { refusal, warnings } = await tryDataInContainer(
      { ...backup, data: copy },
      settings,
      release,
      containers,
      'start',
    );
    removeTree(copy);
    if (refusal !== null) {
      throw new UserError(`Krill does not work with this data: ${printable(refusal)}`, {
        hint: 'nothing was changed; take another backup',
      });
    }
    const others = await findOtherParties(data, `https://${domains.krill}/`);
    return {
      formerAddress,
      warnings: [...keyWarnings, ...warnings.map(printable)],
      others,
      gone: await findGone(data, others, await ports.currentData()),
    };
  };

/** @param mode `exercise` also changes the data, and keeps Krill's rsync tree */
export async function tryDataInContainer(
  { data, trustAnchor }: OpenedBackup,
  settings: ClusterSettings,
  release: InstalledRelease,
  containers: Containers,
  mode: 'start' | 'exercise',
): Promise<DryRun> {
  await mkdir(trustAnchor, { recursive: true });
  // An unpatched Krill writes its rsync tree in any case, and at every serial.
  const treeBytes = settings.limits.krillRsyncTreeMiB * mebibyte;
  const rsyncTree = tmpfs(`${dryRunPaths.data}/repo/rsync`, treeBytes);
  const krill = krillSpec(release, '', settings);
  const spec = {
    ...krill,
    env: {
      ...krill.env,
      ...(mode === 'start' && { KRILL_SKIP_RSYNC: localScratch.KRILL_SKIP_RSYNC }),
    },
    name: `krill-rehearsal-${process.pid}`,
    argv: [executable(release), 'krill-rehearsal', mode],
    // The unpacked files belong to root.
    user: '0:0',
    mounts: [
      writable(data, dryRunPaths.data),
      writable(trustAnchor, dryRunPaths.trustAnchor),
      readable(release.directory, releaseDir(release)),
      tmpfs(dryRunPaths.work),
      ...(mode === 'start' ? [rsyncTree] : []),
    ],
    isOffline: true,
    health: null,
  } as const;
  const { code, stdout, outputTail } = await runContainer(
    containers,
    spec,
    JSON.stringify(settings),
  );
  if (code === 0) return JSON.parse(stdout.toString());
  const refusal =
    outputTail.trim().slice(-500) || `exit code ${code}; limits.krillMiB may be too low`;
  return { refusal, warnings: [] };
}
