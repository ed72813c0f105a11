import { hourMs } from '@krillmanager/core';
import { runCommand } from '../run.ts';

/**
 * Leaves only files and directories in what was unpacked: no symbolic link, pipe or device. No other
 * account may reach the directory, so that this stays true.
 * @returns the symbolic links that it had, by their paths below it
 */
export async function removeLinks(directory: string): Promise<readonly string[]> {
  const { stdout } = await runCommand(
    ['find', directory, '!', '-type', 'f,d', '-delete', '-type', 'l', '-printf', '%P\\0'],
    { timeoutMs: hourMs },
  );
  return stdout.split('\0').slice(0, -1);
}
