import { existsSync } from 'node:fs';
import type { RecordFiles, Role, VolumeFiles, VolumeMount } from '@krillmanager/core';
import { accessOf, paths } from '@krillmanager/core';
import { confinedFiles, hostFiles } from '@krillmanager/host';
import type { OwnStorageTls } from '@krillmanager/storage/glusterd/storage-tls';
import { type VolumeFilesOptions, volumeFiles } from '@krillmanager/storage/volume/volume-files';
import { volumeMount } from '@krillmanager/storage/volume/volume-mount';

/** A server keeps its role while a process runs: `init` and `leave` stop the agent to change it. */
export const currentRole = (): Role => (existsSync(paths.mirror) ? 'mirror' : 'member');

/** A glusterd without peers joins any pool that probes it. A mirror need not have one. */
export async function becomeMirror(storageTls: Pick<OwnStorageTls, 'close'>): Promise<void> {
  if (existsSync('/usr/sbin/glusterd')) await storageTls.close();
  await hostFiles().directory(paths.mirror, accessOf(paths.mirror));
}

/** Stands in for the mount on a mirror, whose directory exists or not. */
export const mirrorMount = (exists: () => boolean): VolumeMount => ({
  state: async () => ({ mounted: exists(), answering: exists(), sinceMs: 0 }),
  mount: async () => undefined,
  unmount: async () => undefined,
  endSilent: async () => false,
  connectedBricks: async () => [],
});

/** Where a server has its settings and certificates. */
export interface Store {
  readonly role: Role;
  readonly files: VolumeFiles & RecordFiles;
  readonly mount: VolumeMount;
}

/** A member has the volume. A mirror has a local directory of the same form (docs/adr/0033). */
export const openStore = (role: Role, volume: VolumeFilesOptions): Store =>
  role === 'member'
    ? { role, files: volumeFiles(volume), mount: volumeMount() }
    : {
        role,
        files: { ...confinedFiles(paths.mirror), root: paths.mirror },
        mount: mirrorMount(() => currentRole() === 'mirror'),
      };
