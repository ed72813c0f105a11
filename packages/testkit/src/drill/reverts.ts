import { minuteMs } from '@krillmanager/core';
import type { Fault } from './faults.ts';

const revert = (name: string, strikes: number | 'all', more: Partial<Fault>): Fault => ({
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
      await cluster.wellAgain('h1', 8 * minuteMs);
      await change();
    };
    await lab.copyDisks('snapshot', struck);
    history.record({ kind: 'snapshot' });
    await restart();
    await lab.copyDisks('revert', struck);
    history.record({ kind: 'reverted', hosts: struck, isAll: strikes === 'all' });
    return restart;
  },
});

/** Hosts go back to a snapshot. Validators have the later ROAs in their caches, and then Krill gets others. */
export const reverts: readonly Fault[] = [
  revert('revert-one', 1, { needs: 3 }),
  revert('revert-two', 2, { needs: 3 }),
  revert('revert-all', 'all', { stopsMirrors: true }),
];
