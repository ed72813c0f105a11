import type { HealthReport, Ip } from '@krillmanager/core';

/**
 * Whether this node's brick gets every change of the volume. If it misses one, the other bricks report
 * that they are ahead of it.
 * @param bricks the nodes with a brick; null if they are not known
 * @param brickOf gives the brick's state in a node's current health report
 */
export const areBricksInSync = (
  self: Ip,
  bricks: readonly Ip[] | null,
  brickOf: (node: Ip) => HealthReport['brick'] | undefined,
): boolean =>
  bricks?.includes(self) === true &&
  bricks
    .map(brickOf)
    .every((brick) => brick?.runs && brick.strain === 0 && brick.aheadOf?.length === 0);
