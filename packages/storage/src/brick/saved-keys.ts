import { basename } from 'node:path';
import { type HostFiles, onVolume, type VolumeFiles } from '@krillmanager/core';

/**
 * Whether a copy in `damagedDirOf` has a key that the volume lacks, or may lack. It can be the last one.
 * @param path of one file, as the comparison of bricks names it, or of the directory of a repair
 */
export async function holdsMissingKey(
  path: string,
  { local, files }: { readonly local: HostFiles; readonly files: Pick<VolumeFiles, 'read'> },
): Promise<boolean> {
  const isMissing = async (key: string): Promise<boolean> =>
    !(await files.read(`${onVolume.krillKeys}/${key.replace(/\..*/, '')}`).catch(() => null));
  const [, singleKey] = /^krill_data[^_]*_keys_(.+)$/.exec(basename(path)) ?? [];
  if (singleKey !== undefined) return isMissing(singleKey);
  if (!basename(path).startsWith('repair.')) return false;
  // Krill's former data has keys, too.
  const dataNames = (await local.list(`${path}/krill`)).filter((name) => name.startsWith('data'));
  for (const data of dataNames)
    for (const key of await local.list(`${path}/krill/${data}/keys`))
      if (await isMissing(key)) return true;
  return false;
}
