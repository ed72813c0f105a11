import type { ServedFiles } from '@krillmanager/host';

/** What an audit depends on, apart from the time and from other repositories. */
export async function auditFingerprint(
  release: string,
  served: Pick<ServedFiles, 'rsync'>,
): Promise<string> {
  const tree = await served.rsync();
  return `${release} ${tree?.session} ${tree?.serial}`;
}
