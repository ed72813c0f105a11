import { stat } from 'node:fs/promises';
import { orWhenMissing } from '@krillmanager/host';
import type { Context } from './context.ts';

/** @throws UserError (exit 3) if the file exists, and the operator wants to keep it */
export async function confirmReplacing(file: string, { confirm }: Context): Promise<void> {
  if ((await orWhenMissing(null, stat(file))) === null) return;
  await confirm({ what: 'Replacing a file', warnings: [file], word: 'replace' });
}
