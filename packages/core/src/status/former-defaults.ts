import { count } from '../base/count.ts';
import type { FormerDefault } from '../config/changed-defaults.ts';
import { type Fault, fault } from '../faults/fault.ts';

/** Null if the cluster has today's defaults. */
export function formerDefaultsFault(formerDefaults: readonly FormerDefault[]): Fault | null {
  if (formerDefaults.length === 0) return null;
  const cleartext = formerDefaults.some(({ name }) => name === 'storageTls')
    ? ", and GlusterFS sends Krill's keys between the servers in cleartext"
    : '';
  return fault(
    'former-defaults',
    `the cluster still has ${count(formerDefaults.length, 'default')} of an earlier release${cleartext}`,
    'when all nodes are up and have this release, run "krillmanager upgrade --defaults" on a manager',
  );
}
