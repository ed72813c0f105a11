import type { NodeView } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/**
 * Files wait for a heal, and it can run: nothing heals while a brick is down or shut out. Without
 * the mount, they are not counted.
 */
export function isHealing({ isDegraded, state }: StorageTaskPorts, { mount }: NodeView): boolean {
  const { health, allRun } = state.storage;
  return health === 'healing' && allRun && mount.answering && !isDegraded();
}
