import { readFile, readlink, symlink } from 'node:fs/promises';
import { paths } from '@krillmanager/core';
import { errorCode, syncFileSystem } from '@krillmanager/host';

/**
 * GlusterFS of Debian 12 reads its TLS files from the first directory, and that of Debian 13 from the
 * second, at each new connection.
 */
const directories = ['/usr/lib/ssl', '/etc/ssl'];

const filesWith = (...endings: readonly string[]): readonly string[] =>
  directories.flatMap((directory) => endings.map((ending) => `${directory}/glusterfs.${ending}`));

async function originOf(link: string): Promise<'ours' | 'foreign' | 'none'> {
  try {
    return (await readlink(link)).startsWith(`${paths.storageTls}/`) ? 'ours' : 'foreign';
  } catch (error) {
    return errorCode(error) === 'ENOENT' ? 'none' : 'foreign';
  }
}

export const readTlsFile = (ending: 'pem' | 'key' | 'ca'): Promise<Buffer> =>
  readFile(`/etc/ssl/glusterfs.${ending}`).catch(() =>
    readFile(`/usr/lib/ssl/glusterfs.${ending}`),
  );

export const hasForeignTlsFiles = async (): Promise<boolean> =>
  (await Promise.all(filesWith('pem', 'key', 'ca').map(originOf))).includes('foreign');

/** Key and certificate are one file, so that they change together. */
export async function linkTlsFiles(identityFile: string, trustedFile: string): Promise<void> {
  const links = [
    ...filesWith('pem', 'key').map((link) => [link, identityFile] as const),
    ...filesWith('ca').map((link) => [link, trustedFile] as const),
  ];
  let isChanged = false;
  for (const [link, target] of links) {
    if ((await originOf(link)) !== 'none') continue;
    await symlink(target, link);
    isChanged = true;
  }
  if (isChanged) for (const directory of directories) await syncFileSystem(directory);
}
