import { readlink, symlink } from 'node:fs/promises';
import { paths } from '@krillmanager/core';
import { syncFileSystem } from './host-files.ts';
import { errorCode } from './read-text.ts';

/** OpenSSL's directory on Debian. GlusterFS reads these files for each new connection. */
const directory = '/usr/lib/ssl';
const [certificate, key, authorities] = ['pem', 'key', 'ca'].map(
  (ending) => `${directory}/glusterfs.${ending}`,
) as [string, string, string];

async function originOf(link: string): Promise<'ours' | 'foreign' | 'none'> {
  try {
    return (await readlink(link)).startsWith(`${paths.storageTls}/`) ? 'ours' : 'foreign';
  } catch (error) {
    return errorCode(error) === 'ENOENT' ? 'none' : 'foreign';
  }
}

export const hasForeignTlsFiles = async (): Promise<boolean> =>
  (await Promise.all([certificate, key, authorities].map(originOf))).includes('foreign');

/** Key and certificate are one file, so that they change together. */
export async function linkTlsFiles(identity: string, trusted: string): Promise<void> {
  const links = { [certificate]: identity, [key]: identity, [authorities]: trusted };
  let isChanged = false;
  for (const [link, target] of Object.entries(links)) {
    if ((await originOf(link)) !== 'none') continue;
    await symlink(target, link);
    isChanged = true;
  }
  if (isChanged) await syncFileSystem(directory);
}
