import { dirname, resolve } from 'node:path';
import { runCommand } from '../run.ts';

type Mount = Readonly<Record<'fstype' | 'source' | 'options', string>>;

/**
 * The mount that would get a file in this directory, which need not exist yet. An automounter acts
 * only on a path below its mount point.
 */
export const mountBelow = (directory: string): Promise<Mount> => mountOf(resolve(directory, 'any'));

/** Another process asks, because a share may hang. */
async function mountOf(path: string): Promise<Mount> {
  const argv = ['findmnt', '--json', '--output=FSTYPE,SOURCE,OPTIONS', '--target', path] as const;
  const { stdout, exitCode } = await runCommand(argv, { accept: path === '/' ? [] : [1] });
  // The last one hides the others, such as the automounter's.
  return exitCode === 0 ? JSON.parse(stdout).filesystems.at(-1) : mountOf(dirname(path));
}

const diskFileSystems = /^(?:ext[234]|xfs|btrfs|zfs|f2fs|bcachefs|vfat|exfat|tmpfs|overlay)$/;

/** Any other file system may be a share. */
export async function isOwnDisk(directory: string): Promise<boolean> {
  const { fstype, options } = await mountBelow(directory);
  return diskFileSystems.test(fstype) && !options.split(',').includes('_netdev');
}
