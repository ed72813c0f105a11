import type { ServedFiles } from '@krillmanager/host';

/**
 * Identifies an audit's local inputs: our release, and the version that this node serves over
 * rsync. If this value changes, the last audit is outdated.
 */
export async function auditFingerprint(
  release: string,
  served: Pick<ServedFiles, 'rsync'>,
): Promise<string> {
  const tree = await served.rsync();
  return `${release} ${tree?.session} ${tree?.serial}`;
}
