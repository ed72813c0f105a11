import { isRollbackTo, type NodeStatus } from '@krillmanager/core';

/**
 * The target of a rollback. After an upgrade from 1 to 2, that is 1: the release that this server
 * keeps. If an upgrade to 3 then stopped before the services followed, it is 2. A server that
 * still has 1 changes nothing: it was left out of the upgrade, or has rolled back already.
 * @param installed the release of each server
 * @param ofServices the release with which the services run
 */
export function releaseBefore(
  own: Pick<NodeStatus, 'installation'>,
  installed: readonly string[],
  ofServices: string,
): string | null {
  const kept = keptRelease(own, ofServices);
  const isInterrupted = installed.some((release) => release !== ofServices && release !== kept);
  return isInterrupted ? ofServices : kept;
}

function keptRelease({ installation }: Pick<NodeStatus, 'installation'>, ofServices: string) {
  const { previous = null, change } = installation ?? {};
  // After a failed upgrade or a rollback, the previous release is the one that was given up, so it is no target.
  // A second rollback only finishes the first.
  if (change?.state === 'returned' && change.to === previous) return null;
  return isRollbackTo(ofServices, installation) ? ofServices : previous;
}
