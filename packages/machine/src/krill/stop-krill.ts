import { krillGraceSeconds, minuteMs } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';

/** A planned stop of Krill's container: its open calls finish. The Swarm starts the next one. */
export async function stopKrill(containerId: string): Promise<void> {
  const argv = ['docker', 'stop', '-t', String(krillGraceSeconds), containerId] as const;
  await runCommand(argv, { timeoutMs: minuteMs });
}
