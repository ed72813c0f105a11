import { krillGraceSeconds, minuteMs } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';
import type { Machine } from '../machine/machine.ts';

/** A planned stop of Krill's container: its open calls finish. The Swarm starts the next one. */
export async function stopKrill(containerId: string): Promise<void> {
  const argv = ['docker', 'stop', '-t', String(krillGraceSeconds), containerId] as const;
  await runCommand(argv, { timeoutMs: minuteMs });
}

export async function stopKrillHere(containers: Machine['containers'], stop = stopKrill) {
  for (const { name, running, id } of await containers.singletons())
    if (name === 'krill' && running) await stop(id);
}
