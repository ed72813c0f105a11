import { withRestoreLease } from '@krillmanager/audit/restore-lease';
import { usageError } from '@krillmanager/core';
import { restoreData } from '../restore/restore-data.ts';
import type { Context } from '../run/context.ts';

export async function restoreCommand(context: Context, file?: string): Promise<number> {
  context.machine.requireRoot('krillmanager restore');
  if (file === undefined) throw usageError('a file is missing', 'krillmanager restore FILE');
  const restore = () => restoreData(context, file);
  return context.options.dryRun ? restore() : withRestoreLease(context.machine, restore);
}
