import { withRestoreLease } from '@krillmanager/audit/hold/restore-lease';
import { notAMember, usageError } from '@krillmanager/core';
import { currentSettings } from '../configuration/current-settings.ts';
import { restoreData } from '../restore/restore-data.ts';
import { tryBackup } from '../restore/try-backup.ts';
import type { Context } from '../run/context.ts';

export async function restoreCommand(context: Context, file?: string): Promise<number> {
  context.machine.requireRoot('krillmanager restore');
  if (file === undefined) throw usageError('a file is missing', 'krillmanager restore FILE');
  if ((await currentSettings(context.machine)).settings === null) {
    if (context.options.dryRun) return tryBackup(context, file);
    throw notAMember(
      'run "krillmanager init --wizard", and choose the backup there; or only try it, with --dry-run',
    );
  }
  const restore = () => restoreData(context, file);
  return context.options.dryRun ? restore() : withRestoreLease(context.machine, restore);
}
