import type { NodeStatus } from '@krillmanager/core';

/**
 * The release to which the cluster goes back. The services run with `applied`. If not all servers
 * have that one, an upgrade was interrupted before the services followed.
 */
export function releaseBefore(
  own: Pick<NodeStatus, 'installation'>,
  present: readonly string[],
  applied: string,
): string | null {
  const isApplied = present.every((release) => release === applied);
  if (!isApplied) return applied;
  const { previous = null, change } = own.installation ?? {};
  // After a failed upgrade or a rollback, the kept release is the one that was given up.
  // A second rollback only finishes the first.
  if (change?.state === 'returned' && change.to === previous) return null;
  const isRolledBack = change?.sha256 === null && change.to === applied && change.from === previous;
  return isRolledBack ? applied : previous;
}
