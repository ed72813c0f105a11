import type { NodeView } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/**
 * Files wait for a heal, and it can run: nothing heals while a brick is down or shut out. Without
 * the mount, they are not counted.
 */
export function isHealing(
  { storageState, isDegraded }: Pick<StorageTaskPorts, 'storageState' | 'isDegraded'>,
  { mount }: NodeView,
): boolean {
  const { health, allRun } = storageState();
  return health === 'healing' && allRun && mount.answering && !isDegraded();
}
