import { resolve } from 'node:path';
import { openBackup } from '@krillmanager/backup/archive/open-backup';
import { exitCodes, UserError, usageError } from '@krillmanager/core';
import { byVersion, type DataWithCopy, listCas } from '@krillmanager/krill-data';
import { mapCas } from '@krillmanager/roas/map-cas';
import { openRoaSource, readRoaFile, readRoas } from '@krillmanager/roas/read-roas';
import { sortRoas } from '@krillmanager/roas/roa';
import { formatCsv } from '@krillmanager/roas/roa-csv';
import { settingsToChange } from '../configuration/present-settings.ts';
import { applyRoas } from '../roas/apply-roas.ts';
import type { Context } from '../run/context.ts';
import { takeLock } from '../run/take-lock.ts';

/** Prints the ROAs of this cluster, or of a backup. */
export async function roasExport(context: Context): Promise<number> {
  const { machine, options } = context;
  const { from } = options;
  machine.requireRoot('krillmanager roas export');
  if (from === undefined) {
    // Without the volume, the list would be empty.
    await settingsToChange(machine);
    return printRoas(context, await openRoaSource(machine));
  }
  return machine.withWorkDirectory(async (work) => {
    const { data, krillVersion } = await openBackup(resolve(from), work);
    // An earlier Krill has its last changes in other files, so they would be missing.
    if (byVersion(krillVersion ?? '0', '0.14') >= 0) return printRoas(context, { data });
    throw new UserError(`cannot read the ROAs in ${from}: it is not from Krill 0.14 or later`, {
      hint: 'list them with "krillc roas list" on that Krill',
    });
  });
}

async function printRoas(
  { options: { ca }, print }: Context,
  source: DataWithCopy,
): Promise<number> {
  const cas = await listCas(source.data);
  if (ca !== undefined && !cas.includes(ca)) {
    throw usageError(`there is no CA ${ca}`, 'leave out --ca to see the ROAs of all CAs');
  }
  const found = await mapCas(ca === undefined ? cas : [ca], (each) => readRoas(source, each));
  const roas = sortRoas(found.flat());
  print({ roas }, formatCsv(roas));
  return exitCodes.ok;
}

/** Makes the CAs that a file names equal to it. */
export async function roasApply(context: Context, path: string): Promise<number> {
  const { machine, options } = context;
  const name = 'krillmanager roas apply';
  machine.requireRoot(name);
  const file = await readRoaFile(path, options.ca);
  const settings = await settingsToChange(machine);
  const lock = options.dryRun ? null : await takeLock(name, machine);
  await applyRoas(context, file, settings, lock?.renew).finally(lock?.release);
  return exitCodes.ok;
}
