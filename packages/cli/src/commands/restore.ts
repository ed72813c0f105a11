import { usageError } from '@krillmanager/core';
import { restoreData } from '../restore/restore-data.ts';
import type { Context } from '../run/context.ts';

export async function restoreCommand(context: Context, file?: string): Promise<number> {
  context.machine.requireRoot('krillmanager restore');
  if (file === undefined) throw usageError('a file is missing', 'krillmanager restore FILE');
  return restoreData(context, file);
}
