import { join } from 'node:path';
import {
  hardwareSigners,
  onVolume,
  openSettings,
  type ProxySettings,
  rethrowAs,
  UserError,
} from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import { readRepository } from '@krillmanager/krill-data';
import type { BackupAdapters } from '../adapters.ts';
import { openBackup } from './open-backup.ts';

/**
 * Checks an archive by itself: each file's hash, that Krill's files parse, and each key in use. Unlike a
 * restore, it takes no key from the cluster, which may be gone when the backup is needed.
 * @param work an empty directory
 * @throws UserError if it is damaged, or something else
 */
export async function verifyBackup(
  file: string,
  work: string,
  { checkData, proxy }: Pick<BackupAdapters, 'checkData'> & { proxy: ProxySettings | undefined },
) {
  const { cluster, data, secrets, madeAtMs, lostChanges } = await openBackup(file, work, proxy);
  if (cluster === null) {
    throw new UserError(`${file} has a Krill's data, but is no archive of "krillmanager backup"`, {
      hint: `it has no hashes to check; test it with "krillmanager restore --dry-run ${file}"`,
    });
  }
  const settings = await orWhenMissing(null, readText(join(secrets, onVolume.settings)));
  const hasHsm =
    settings !== null && hardwareSigners(openSettings(JSON.parse(settings))).length > 0;
  const { missingKeys, hsmKeys } = await checkData(data, hasHsm).catch(
    rethrowAs(`Krill's data in ${file} is damaged`, 'take another backup'),
  );
  const objects = (await readRepository(data))?.objects.size ?? 0;
  return {
    madeAt: new Date(madeAtMs).toISOString(),
    cluster,
    objects,
    missingKeys,
    hsmKeys,
    lostChanges,
  };
}
