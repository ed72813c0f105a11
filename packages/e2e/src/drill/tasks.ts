import type { Fault } from './faults.ts';

/** A command runs on while other faults strike. */
const task = (name: string, line: string): Fault => ({
  name,
  strike: async ({ hosts: [host], command }) => {
    const running = command(host, line);
    return () => running;
  },
});

/** What an operator does. Each command runs once: after that, `status` has to name what is left. */
export const tasks: readonly Fault[] = [
  task('backup', 'krillmanager backup'),
  task('restart', 'krillmanager restart'),
  { ...task('drain', 'krillmanager drain --yes'), needs: 3 },
  {
    name: 'replace',
    needs: 3,
    endsServing: true,
    destroys: true,
    // GlusterFS fills a few files a second on a busy machine, and the writer makes thousands.
    takesMinutes: 20,
    strike: async ({ cluster, hosts: [host, ...others], command }) => {
      const { lab } = cluster;
      await lab.kill(host);
      await lab.wipe(host);
      await lab.boot(host);
      await cluster.prepareSlave(host);
      const manager = others.find((each) => Number(each.slice(1)) <= 3) ?? host;
      const running = command(manager, 'krillmanager init --yes');
      return () => running;
    },
  },
];
