import { runCommand } from '@krillmanager/host';

/** The files that do not exist. `stat` runs in another process, because a file may lie on a volume that hangs. */
export async function missingFiles(files: readonly string[]): Promise<readonly string[]> {
  if (files.length === 0) return [];
  const argv = ['stat', '--dereference', '--format=%n', '--', ...files] as const;
  const found = (await runCommand(argv, { accept: [1] })).stdout.split('\n');
  return files.filter((file) => !found.includes(file));
}
