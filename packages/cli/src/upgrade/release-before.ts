import { isRollbackTo, type NodeStatus } from '@krillmanager/core';

/**
 * The release to which the cluster goes back. The services run with `applied`. If a server has a
 * third release, an upgrade was interrupted before the services followed. One that has the release
 * before `applied` was left out of the upgrade, or has rolled back already.
 */
export function releaseBefore(
  own: Pick<NodeStatus, 'installation'>,
  present: readonly string[],
  applied: string,
): string | null {
  const kept = keptRelease(own, applied);
  return present.every((release) => release === applied || release === kept) ? kept : applied;
}

function keptRelease({ installation }: Pick<NodeStatus, 'installation'>, applied: string) {
  const { previous = null, change } = installation ?? {};
  // After a failed upgrade or a rollback, the kept release is the one that was given up.
  // A second rollback only finishes the first.
  if (change?.state === 'returned' && change.to === previous) return null;
  return isRollbackTo(applied, installation) ? applied : previous;
}
