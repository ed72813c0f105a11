import { stat } from 'node:fs/promises';
import { hourMs } from '@krillmanager/core';
import { orWhenMissing, runCommand, withoutLinks } from '@krillmanager/host';

/**
 * With the attribute S on a directory, ext4 syncs each change of a name in it. XFS needs the mount
 * option dirsync for that. New files and directories inherit it, and each write to such a file is synced.
 */
export function synchronousDirectories(root: string) {
  // Exit code 1: a directory was removed meanwhile. The top directory shows whether the file system can do it.
  const changeAll = (change: '+S' | '-S', order: readonly string[]) =>
    withoutLinks(root, (view) =>
      runCommand(
        ['find', view, ...order, '-type', 'd', '-exec', 'chattr', '-f', change, '{}', '+'],
        {
          accept: [1],
          timeoutMs: hourMs,
        },
      ),
    );
  const isSet = async (): Promise<boolean> => {
    const { stdout } = await runCommand(['lsattr', '-d', root], { accept: [1] });
    return stdout.split(' ')[0]?.includes('S') === true;
  };
  return {
    /** A text that changes if the directory is replaced; null if there is no directory. */
    identity: async (): Promise<string | null> => {
      const stats = await orWhenMissing(null, stat(root));
      return stats && `${stats.ino} ${stats.birthtimeMs}`;
    },
    isSet,
    /** Parents come first, so a directory that is made meanwhile inherits it. */
    set: async (): Promise<void> => {
      await runCommand(['chattr', '+S', root]);
      await changeAll('+S', []);
    },
    /** The top directory comes last, so an interrupted run is repeated. */
    clear: async (): Promise<void> => {
      if (await isSet()) await changeAll('-S', ['-depth']);
    },
  };
}

export type SynchronousDirectories = ReturnType<typeof synchronousDirectories>;
