import { archiveFile } from '@krillmanager/backup/archive/archive-file';
import { backupName } from '@krillmanager/backup/archive/make-backup';
import { backUp } from '@krillmanager/backup/back-up';
import { keptBackups } from '@krillmanager/backup/retention/kept-backup';
import { uploadBackup } from '@krillmanager/backup/retention/off-site';
import { findKrill } from '@krillmanager/backup/source/find-krill';
import { describeSource } from '@krillmanager/backup/source/read-krill';
import {
  type ClusterSettings,
  exitCodes,
  hardwareSigners,
  kilobytes,
  messageOf,
  UserError,
} from '@krillmanager/core';
import { recallMembership } from '@krillmanager/host';
import { confirmReplacing } from '../run/confirm-replacing.ts';
import type { Context } from '../run/context.ts';

/** Makes a backup, and copies it to `backup.remote`. */
export async function backupCommand(context: Context, given?: string): Promise<number> {
  const { machine, options, say, print } = context;
  machine.requireRoot('krillmanager backup');
  const now = new Date(machine.clock.now());
  const name = backupName(now);
  const file = await archiveFile(given, name);
  const { settings } = await recallMembership(machine.local);
  const { remote, keepRemote } = settings.backup;
  const copies = remote !== undefined && options.local !== true;
  if (options.dryRun) {
    const krill = await findKrill(settings, machine, say);
    const then = copies ? `, and copy it to ${remote}` : '';
    print({ file, krill }, `would write ${file} (${describeSource(krill)})${then}\n`);
    return exitCodes.ok;
  }
  await confirmReplacing(file, context);
  const backup = await backUp(file, now, context);
  const size = `${kilobytes(backup.bytes)}, ${backup.objects} objects`;
  if (copies) say(`Copying it to ${remote} …`);
  const copy = copies
    ? await copyTo(
        { remote, keepRemote, proxy: settings.proxy, kept: await keptBackups(machine, settings) },
        file,
        name,
      )
    : null;
  const without = missingInBackup(settings);
  for (const each of without) say(`! The backup cannot contain ${each}`);
  const where = copy === null ? '' : `Copied to ${copy}.\n`;
  print(
    { ...backup, ...(copy !== null && { copy }), ...(without.length > 0 && { without }) },
    `${file}: ${size}. It contains private keys: keep it safe.\n${where}`,
  );
  return exitCodes.ok;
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

async function copyTo(settings: Parameters<typeof uploadBackup>[0], file: string, name: string) {
  try {
    return await uploadBackup(settings, file, name);
  } catch (cause) {
    throw new UserError(`${file} is complete, but it was not copied: ${messageOf(cause)}`, {
      hint: `see "rclone lsd ${settings.remote}"; --local makes a backup without a copy`,
      cause,
    });
  }
}
