import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { History } from '../history.ts';
import { brickHosts } from '../layout.ts';
import type { DrillFault } from './faults.ts';

/** Reverts in a row share a snapshot. Another fault may have replaced a server since. */
function hasSnapshot(hosts: readonly LabHost[], { entries }: History): boolean {
  const last = entries.findLast(
    (each) =>
      each.kind === 'snapshot' || (each.kind === 'struck' && !each.fault.startsWith('revert')),
  );
  return last?.kind === 'snapshot' && hosts.every((host) => last.hosts.includes(host));
}

const revert = (name: string, strikes: number | 'all', more: Partial<DrillFault>): DrillFault => ({
  name,
  strikes,
  endsServing: true,
  isAlone: true,
  ...more,
  strike: async ({ cluster, hosts, history, change }) => {
    const { lab } = cluster;
    const struck = strikes === 'all' ? hosts : hosts.slice(0, strikes);
    const restart = async (): Promise<void> => {
      await lab.up(hosts.length);
      await cluster.awaitHealthy('h1', 8 * minuteMs);
      await change();
    };
    if (!hasSnapshot(struck, history)) {
      await lab.copyDisks('snapshot', struck);
      history.record({ kind: 'snapshot', hosts: struck });
      await restart();
    }
    await lab.copyDisks('revert', struck);
    history.record({ kind: 'reverted', hosts: struck, isAll: strikes === 'all' });
    return restart;
  },
});

/** Hosts go back to a snapshot. Validators have the later ROAs in their caches, and then Krill gets others. */
export const reverts: readonly DrillFault[] = [
  revert('revert-one', 1, { needs: 3 }),
  revert('revert-two', 2, {
    needs: 3,
    // One brick with data has to stay, or the changes since the snapshot are lost.
    targets: ({ hasArbiter }) => brickHosts.slice(hasArbiter ? 1 : 0),
  }),
  revert('revert-all', 'all', { stopsMirrors: true }),
];
