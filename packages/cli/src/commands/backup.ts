import { basename } from 'node:path';
import { archiveFile, refuseBareWord } from '@krillmanager/backup/archive/archive-file';
import { backupName } from '@krillmanager/backup/archive/make-backup';
import { backUp } from '@krillmanager/backup/back-up';
import {
  CleartextRemote,
  describeCleartext,
} from '@krillmanager/backup/retention/cleartext-remote';
import { keptBackups } from '@krillmanager/backup/retention/kept-backup';
import { incompleteName } from '@krillmanager/backup/retention/list-backups';
import { uploadBackups } from '@krillmanager/backup/retention/off-site';
import { remoteDirectoryOf } from '@krillmanager/backup/retention/remote-copies';
import { findKrill } from '@krillmanager/backup/source/find-krill';
import { describeSource } from '@krillmanager/backup/source/read-krill';
import {
  type ClusterSettings,
  count,
  describeKeys,
  exitCodes,
  hardwareSigners,
  kilobytes,
  listNames,
  messageOf,
  missingKeyRemedy,
  UserError,
} from '@krillmanager/core';
import { allAddressesOf, loadMembership, remoteAdvice } from '@krillmanager/host';
import { newestSettings } from '../configuration/current-settings.ts';
import { confirmReplacing } from '../run/confirm-replacing.ts';
import type { Context } from '../run/context.ts';

/** Makes a backup, and copies it to `backup.remote`. */
export async function backupCommand(context: Context, destination?: string): Promise<number> {
  if (destination !== undefined) await refuseBareWord(destination);
  context.machine.requireRoot('krillmanager backup');
  const { machine, options, log, print } = context;
  const now = new Date(machine.clock.now());
  const name = backupName(now);
  const { file, isNameGenerated } = await archiveFile(destination, name);
  const membership = await loadMembership(machine.local);
  const settings = (await newestSettings(machine)) ?? membership.settings;
  const { remote } = settings.backup;
  const shouldUpload = remote !== undefined && options.local !== true;
  if (options.dryRun) {
    const krill = await findKrill(settings, machine, log);
    const cleartext = shouldUpload
      ? await machine.offSite.cleartextOf(remote).catch(() => null)
      : null;
    if (shouldUpload && cleartext) log(`! ${describeCleartext(remote, cleartext)}`);
    const uploadText = shouldUpload && !cleartext ? `, and copy it to ${remote}` : '';
    print({ file, krill }, `would write ${file} (${describeSource(krill)})${uploadText}\n`);
    return exitCodes.ok;
  }
  if (!isNameGenerated) await confirmReplacing(file, context);
  const backup = await backUp({ file, isNameGenerated }, now, context);
  const size = `${kilobytes(backup.bytes)}, ${count(backup.objects, 'object')}`;
  const { missingKeys, gaps } = backup;
  if (gaps) log(`✗ The backup is incomplete: this brick lacks ${listNames(gaps)}`);
  if (missingKeys) log(`✗ The backup is incomplete: it lacks ${describeKeys(missingKeys)}`);
  const remoteName = missingKeys || gaps ? incompleteName(name) : name;
  const archive = { file: backup.file, name: isNameGenerated ? basename(backup.file) : remoteName };
  if (shouldUpload) log(`Copying it to ${remote} …`);
  const upload = shouldUpload ? await copyTo(remote, archive, settings, context) : null;
  const without = missingInBackup(settings);
  for (const each of without) log(`! The backup cannot contain ${each}`);
  const uploadLine =
    upload?.copy === undefined
      ? ''
      : `Copied to ${upload.copy}${upload.offSite ? '' : ', which is not off site'}.\n`;
  print(
    { ...backup, ...upload, ...(without.length > 0 && { without }) },
    `${backup.file}: ${size}. It contains private keys: keep it safe.\n${uploadLine}`,
  );
  if (missingKeys) log(`  ${missingKeyRemedy}`);
  return missingKeys || gaps || upload?.notCopied ? exitCodes.failed : exitCodes.ok;
}

/** What Krill needs after a restore, and what is not on the volume. */
function missingInBackup(settings: ClusterSettings): readonly string[] {
  const { files = [] } = settings.krill;
  return [
    ...hardwareSigners(settings).map(
      (name) => `the keys in the HSM "${name}": save them by its own means`,
    ),
    ...(files.length === 0 ? [] : [`krill.files: save ${files.join(', ')} yourself`]),
  ];
}

async function copyTo(
  remote: string,
  archive: { readonly file: string; readonly name: string },
  settings: ClusterSettings,
  { machine, log }: Context,
): Promise<{ readonly copy?: string; readonly offSite: boolean; readonly notCopied?: string }> {
  const { cluster } = await loadMembership(machine.local);
  const kept = await keptBackups(machine, settings);
  const nodes = await allAddressesOf(settings.nodes, machine.agents);
  const target = { ...settings, ...settings.backup, remote, cluster: cluster.id, kept, nodes };
  try {
    const { isOffSite, notes } = await uploadBackups(target, [archive], machine.local);
    for (const note of notes) log(`! ${note}`);
    return { copy: `${remoteDirectoryOf(remote)}/${archive.name}`, offSite: isOffSite };
  } catch (cause) {
    // The result still names the archive, for a script that needs it.
    if (cause instanceof CleartextRemote) {
      log(`✗ ${cause.message}\n  ${cause.hint}; --local makes a backup without a copy`);
      return { offSite: false, notCopied: cause.message };
    }
    throw new UserError(`${archive.file} is written, but it was not copied: ${messageOf(cause)}`, {
      hint: `${remoteAdvice(cause, remote)}; --local makes a backup without a copy`,
      cause,
    });
  }
}
