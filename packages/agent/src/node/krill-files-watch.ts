import { fault, minuteMs } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';
import { monotonicMs, watch } from './periodic.ts';
import type { View } from './view.ts';

/** In another process, because a file may lie on a volume that hangs. */
export async function missingFiles(files: readonly string[]): Promise<readonly string[]> {
  if (files.length === 0) return [];
  const argv = ['stat', '--dereference', '--format=%n', '--', ...files] as const;
  const found = (await runCommand(argv, { accept: [1] })).stdout.split('\n');
  return files.filter((file) => !found.includes(file));
}

const todo = 'put it there, as on the other nodes';

/** `init` has checked `krill.files`. But without this, a later loss would show only if Krill moves. */
export const krillFilesWatch = () =>
  watch(minuteMs, monotonicMs, async ({ memory: { settings } }: Pick<View, 'memory'>) => {
    const missing = await missingFiles(settings?.krill.files ?? []).catch(() => []);
    const what = `Krill cannot move here: this node lacks ${missing.join(', ')} of krill.files`;
    return missing.length === 0 ? [] : [fault('krill-files-missing', what, todo)];
  });
