import { withJoinSecret } from '../../harness/join-secret.ts';
import { firstManager } from '../layout.ts';
import type { DrillFault } from './faults.ts';

/** A command runs on while other faults strike. */
const task = (name: string, line: string): DrillFault => ({
  name,
  strike: async ({ hosts: [host], command }) => {
    const running = command(host, line);
    return () => running;
  },
});

export const replacement: DrillFault = {
  name: 'replace',
  needs: 3,
  endsServing: true,
  destroys: true,
  // GlusterFS fills a few files a second on a busy machine, and the writer makes thousands.
  takesMinutes: 20,
  strike: async ({ cluster, hosts: [host, ...others], layout, command }) => {
    const { lab } = cluster;
    await lab.kill(host);
    await lab.wipe(host);
    await lab.boot(host);
    await cluster.prepareSlave(host);
    const running = command(
      firstManager(others, layout),
      `krillmanager init --yes ${withJoinSecret}`,
    );
    return () => running;
  },
};

/** What an operator does. Each command runs once: after that, `status` has to name what is left. */
export const tasks: readonly DrillFault[] = [
  task('backup', 'krillmanager backup'),
  { ...task('restart', 'krillmanager restart'), targets: ({ managers }) => managers },
  {
    name: 'drain',
    needs: 3,
    strike: async ({ cluster, hosts, layout, command }) => {
      const line = `krillmanager drain --yes ${cluster.ip(hosts[0])}`;
      const running = command(firstManager(hosts, layout), line);
      return () => running;
    },
  },
  replacement,
];
