import { isRemotePath, resolveBackup } from '@krillmanager/backup/archive/fetch-backup';
import { describeLostChanges } from '@krillmanager/backup/archive/open-backup';
import { verifyBackup } from '@krillmanager/backup/archive/verify-backup';
import { findRemoteBackups } from '@krillmanager/backup/inventory/remote-backups';
import {
  count,
  describeKeys,
  exitCodes,
  messageOf,
  type ProxySettings,
  timeText,
  UserError,
} from '@krillmanager/core';
import { remoteAdvice } from '@krillmanager/host';
import { newestSettings } from '../configuration/current-settings.ts';
import type { Context } from '../run/context.ts';
import { oldestFirst } from './backup-list.ts';

/** Checks one backup, and changes nothing. Exits with 1 unless it is intact and complete. */
export async function backupVerifyCommand(context: Context, name?: string): Promise<number> {
  context.machine.requireRoot('krillmanager backup verify');
  const { machine, log, print } = context;
  const proxy = (await newestSettings(machine))?.proxy;
  const file = await chooseBackup(name, proxy, context);
  log(`Checking ${file} …`);
  const details = await machine.withWorkDirectory((work) =>
    verifyBackup(file, work, { checkData: machine.checkData, proxy }),
  );
  const { missingKeys, hsmKeys } = details;
  const problems = [
    ...(missingKeys.length > 0 ? [`it lacks ${describeKeys(missingKeys)}`] : []),
    ...describeLostChanges(details),
  ];
  const ok = problems.length === 0;
  const keysText =
    hsmKeys.length === 0
      ? 'has all keys'
      : `has all keys but ${count(hsmKeys.length, 'key')} in an HSM. Whether the HSM still has them is not known`;
  const verdict = ok
    ? `✓ ${file} is intact, and ${keysText}`
    : `✗ ${file} is incomplete: ${problems.join('; ')}`;
  const origin = `It is from ${timeText(Date.parse(details.madeAt))}, and has ${count(details.objects, 'object')}.`;
  print({ ok, file, ...details }, `${verdict}\n  ${origin}\n`);
  return ok ? exitCodes.ok : exitCodes.failed;
}

/** Without a name: this server's newest backup. For a remote that ends in ":" or "/": the newest one there. */
async function chooseBackup(
  name: string | undefined,
  proxy: ProxySettings | undefined,
  { machine, log }: Context,
): Promise<string> {
  const location = name === undefined ? null : resolveBackup(name);
  if (location !== null && !(isRemotePath(location) && /[:/]$/.test(location))) return location;
  const { backups, notes } =
    location === null
      ? { backups: await machine.findBackupsOn(null), notes: [] }
      : await findRemoteBackups(location, proxy).catch((cause: unknown) => {
          const hint = remoteAdvice(cause, location);
          throw new UserError(`cannot list ${location}: ${messageOf(cause)}`, { hint, cause });
        });
  for (const note of notes) log(`! ${note}`);
  const newest = backups.toSorted(oldestFirst).at(-1);
  if (newest !== undefined) return newest.file;
  throw new UserError(`there is no backup on ${location ?? 'this server'}`, {
    hint: '"krillmanager backup list" shows where the backups are',
  });
}
