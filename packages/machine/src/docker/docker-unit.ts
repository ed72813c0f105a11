import { krillGraceSeconds, minuteMs } from '@krillmanager/core';
import { runCommand, systemctl } from '@krillmanager/host';

/** Any request starts dockerd through its socket, so the two start and stop together. */
const units = ['docker.socket', 'docker.service'];
const longTimeout = { timeoutMs: 3 * minuteMs };

/** Docker's units in this server's systemd. */
export const dockerUnit = (run = runCommand) => ({
  /**
   * Whether systemd has given up on dockerd. A stop that ends badly also leaves the service failed.
   * But then the socket is inactive, which only an operator causes.
   */
  hasFailed: async (): Promise<boolean> => {
    const { stdout } = await run(systemctl('is-active', ...units), { accept: [3, 4] });
    const [socket, service] = stdout.split('\n');
    return service === 'failed' && socket !== 'inactive';
  },
  stop: async (): Promise<void> => void (await run(systemctl('stop', ...units), longTimeout)),
  start: async (): Promise<void> => {
    // systemd refuses a unit that has failed repeatedly.
    await run(systemctl('reset-failed', ...units), { accept: [1] });
    await run(systemctl('start', ...units), longTimeout);
  },
});

/** A planned stop of Krill's container: its open calls finish. The Swarm starts the next one. */
export async function stopKrill(containerId: string): Promise<void> {
  const argv = ['docker', 'stop', '-t', String(krillGraceSeconds), containerId] as const;
  await runCommand(argv, { timeoutMs: minuteMs });
}
