import { existsSync } from 'node:fs';
import { paths, rootOnly, type VolumeFiles, type VolumeMount } from '@krillmanager/core';
import { confinedFiles, hostFiles } from '@krillmanager/host';
import type { OwnStorageTls } from '../storage/storage-tls.ts';

/** It is asked at each use, because `init` makes a mirror of a server whose agent may run. */
export const isMirror = (): boolean => existsSync(paths.mirror);

/** A glusterd without peers joins any pool that probes it. A mirror need not have one. */
export async function becomeMirror(storageTls: Pick<OwnStorageTls, 'close'>): Promise<void> {
  if (existsSync('/usr/sbin/glusterd')) await storageTls.close();
  await hostFiles().directory(paths.mirror, { ...rootOnly, mode: 0o700 });
}

/** Each call goes to the first on a mirror, and to the second on any other server. */
const either = <Port extends object>(ofMirror: Port, ofCluster: Port): Port =>
  Object.fromEntries(
    Object.keys(ofCluster).map((name) => [
      name,
      (...words: unknown[]) =>
        Reflect.apply(Object(isMirror() ? ofMirror : ofCluster)[name], undefined, words),
    ]),
  ) as Port;

const alwaysThere: VolumeMount = {
  state: async () => ({ mounted: true, answering: true, sinceMs: 0 }),
  mount: async () => undefined,
  unmount: async () => undefined,
  endSilent: async () => false,
  copies: async () => [],
};

/** A mirror keeps settings and certificates in a local directory, in the form of a volume (docs/adr/0033). */
export const volumeOrMirror = (files: VolumeFiles, mount: VolumeMount) => ({
  files: either(confinedFiles(paths.mirror), files),
  mount: either(alwaysThere, mount),
});
