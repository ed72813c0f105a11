import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { OpenedBackup } from '@krillmanager/backup/archive/open-backup';
import { describeKeys, UserError } from '@krillmanager/core';
import { checkData, layout, listCas } from '@krillmanager/krill-data';
import type { RestorePorts } from './ports.ts';

/**
 * Checks unpacked data, and gives it the keys that it lacks from the cluster's key stores.
 * @returns warnings for the operator
 * @throws UserError that names the file or the key
 */
export async function completeKeys(
  { data, cluster }: Pick<OpenedBackup, 'data' | 'cluster'>,
  hasHsm: boolean,
  keys: RestorePorts['keys'],
): Promise<readonly string[]> {
  const { missingKeys, hsmKeys } = await checkData(data, hasHsm);
  const copies = await keys.findCopies(missingKeys.map(({ id }) => id));
  for (const [id, text] of copies) {
    await mkdir(join(data, layout.keys), { recursive: true });
    await writeFile(join(data, layout.keys, id), text, { mode: 0o600 });
  }
  const lostKeys = missingKeys.filter(({ id }) => !copies.has(id));
  const mainOwner = (await listCas(data)).length > 0 ? 'ca' : 'repository';
  const mainKeys = lostKeys.filter(({ owner }) => owner === mainOwner);
  // Only a plain Krill's data (no `cluster`) is refused: its keys may be elsewhere. A cluster has no better backup.
  if (cluster === null && mainKeys.length > 0)
    throw new UserError(`this data has no intact file for ${describeKeys(mainKeys)}`, {
      hint: 'nothing was changed; take data that has its keys. Keys in an HSM need its signer in krill.settings, or in the krill.conf that you migrate',
    });
  const casInHsm = new Set(hsmKeys.flatMap(({ ca }) => ca ?? []));
  return [
    ...(lostKeys.length > 0 ? [`this data is incomplete: it lacks ${describeKeys(lostKeys)}`] : []),
    ...[...casInHsm].map((ca) => `the keys of CA ${ca} are not tried: they are in an HSM`),
  ];
}
