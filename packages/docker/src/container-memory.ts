import { type DockerSocket, Engine } from './engine.ts';

export type ContainerMemory = (
  id: string,
) => Promise<{ readonly usedBytes: number; readonly limitBytes: number } | null>;

/** Docker may need longer if it is busy, and then the answer does not matter. */
const timeoutMs = 3000;

/** Memory of a running container, as `docker stats` shows it; null if there is none. */
export function containerMemory(socket: DockerSocket): ContainerMemory {
  const engine = new Engine(socket);
  return async (id) => {
    const { memory_stats: memory } = await engine.ask(
      'asking Docker for the memory of a container',
      (docker) => docker.getContainer(id).stats({ stream: false, 'one-shot': true }),
      timeoutMs,
    );
    if (!memory?.usage) return null;
    // The kernel frees these pages if memory is short. The name differs between cgroup versions.
    const { inactive_file, total_inactive_file = inactive_file } = memory.stats ?? {};
    return { usedBytes: memory.usage - (total_inactive_file ?? 0), limitBytes: memory.limit };
  };
}
