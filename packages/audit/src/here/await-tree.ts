import { type Clock, type RepositoryVersion, waitAWhile } from '@krillmanager/core';

type Version = RepositoryVersion | null;

/** krillsync switches the tree at most twice a minute. */
const timeoutMs = 45_000;

/**
 * Waits until this node's rsync tree has caught up with its RRDP version. The audit reads the tree,
 * but must report on what RRDP clients get.
 * @returns why the tree is still outdated, or null
 */
export async function awaitTree(
  rrdp: Version,
  readTree: () => Promise<Version>,
  clock: Clock,
): Promise<string | null> {
  if (rrdp === null) return 'the node that audits has no RRDP files';
  const isCurrent = async (): Promise<boolean> => {
    const tree = await readTree();
    return tree?.session === rrdp.session && tree.serial >= rrdp.serial;
  };
  await waitAWhile(isCurrent, { clock, timeoutMs });
  return (await isCurrent()) ? null : `the rsync tree is behind serial ${rrdp.serial} of RRDP`;
}
