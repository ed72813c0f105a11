import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { paths } from '@krillmanager/core';
import { errorCode, withoutLinks } from '@krillmanager/host';
import { isIntactJson } from '@krillmanager/krill-data';
import { isIntactKey } from '@krillmanager/krill-data/key-file';
import { requireOnVolume } from './list-brick.ts';
import { hasContentCheck, keyIdOf } from './name-kinds.ts';

/**
 * Checks a copy of a key or of a JSON file. One that cannot be read is damaged.
 * @param path its name on the volume, which says what it has to be
 */
export async function checkContent(
  path: string,
  file: string,
): Promise<'intact' | 'damaged' | 'missing'> {
  const keyId = keyIdOf(path);
  try {
    const isIntact =
      keyId === null ? await isIntactJson(file) : isIntactKey(keyId, await readFile(file, 'utf8'));
    return isIntact ? 'intact' : 'damaged';
  } catch (error) {
    return errorCode(error) === 'ENOENT' ? 'missing' : 'damaged';
  }
}

/** Those of these files that fail their check on this server's brick. */
export async function findDamagedFiles(
  filePaths: readonly string[],
  brick: string = paths.brick,
): Promise<readonly string[]> {
  filePaths.forEach(requireOnVolume);
  return withoutLinks(brick, async (view) => {
    const damagedPaths: string[] = [];
    for (const path of filePaths.filter(hasContentCheck))
      if ((await checkContent(path, join(view, path))) === 'damaged') damagedPaths.push(path);
    return damagedPaths;
  });
}
