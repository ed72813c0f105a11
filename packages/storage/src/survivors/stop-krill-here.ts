import type { Containers } from '@krillmanager/core';

interface StopPorts {
  readonly containers: Containers;
  readonly krill: { readonly stop: (containerId: string) => Promise<void> };
}

/** Stops Krill if it runs on this node. The Swarm starts the next one. */
export async function stopKrillHere({ containers, krill }: StopPorts): Promise<void> {
  for (const { name, running, id } of await containers.singletons())
    if (name === 'krill' && running) await krill.stop(id);
}
