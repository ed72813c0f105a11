import { hostname } from 'node:os';
import { basename } from 'node:path';
import type { ProxySettings } from '@krillmanager/core';
import { below, rclone } from '@krillmanager/host';
import { fieldInHead, headBytes } from './archive-origin.ts';
import { backupNames } from './list-backups.ts';

export interface Copy {
  readonly name: string;
  readonly bytes: number;
}

/** Each server has a directory of its own on the remote. */
export const remoteDirectoryOf = (remote: string): string => below(remote, hostname());

/**
 * The backups on a remote, sorted by their paths below `root`.
 * @param depth 2 includes the directory of each server
 */
export async function listCopies(
  root: string,
  depth: 1 | 2,
  proxy: ProxySettings | undefined,
): Promise<readonly Copy[]> {
  const filter = ['--recursive', `--max-depth=${depth}`, '--include=backup-*.tgz'];
  const argv = ['lsf', '--files-only', '--format=ps', ...filter, '--', root];
  const lines = (await rclone(argv, { proxy, mayBeMissing: true })).split('\n').toSorted();
  return lines.flatMap((line) => {
    const [name = '', bytes] = line.split(';');
    return backupNames.test(basename(name)) ? [{ name, bytes: Number(bytes) }] : [];
  });
}

/** This server's directory on a remote. Each operation needs one right of the store, and no other. */
export function remoteCopies(remote: string, proxy: ProxySettings | undefined) {
  const root = remoteDirectoryOf(remote);
  return {
    /** The oldest first. A backup that was renamed is left out. */
    list: () => listCopies(root, 1, proxy),
    write: (file: string, name: string) =>
      rclone(['copyto', '--no-check-dest', file, `${root}/${name}`], {
        proxy,
        isSecret: true,
      }),
    readCluster: async (name: string): Promise<string | null> => {
      const argv = ['cat', `--head=${headBytes}`, `${root}/${name}`];
      const head = await rclone(argv, { proxy, isBinary: true });
      // To rclone, an S3 object that it may not read is an empty directory.
      if (head === '') throw new Error(`${name} cannot be read`);
      return fieldInHead(Buffer.from(head, 'latin1'), 'cluster');
    },
    delete: (names: readonly string[]) =>
      rclone(['delete', '--files-from-raw=-', root], { names, proxy }),
  };
}

export type RemoteCopies = ReturnType<typeof remoteCopies>;
