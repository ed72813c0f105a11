import type { StorageTaskPorts } from './ports.ts';

/** Files wait for a heal, and it can run: nothing heals while a brick is down or shut out. */
export function isHealing({
  storageState,
  isDegraded,
}: Pick<StorageTaskPorts, 'storageState' | 'isDegraded'>): boolean {
  const { health, allRun } = storageState();
  return health === 'healing' && allRun && !isDegraded();
}
