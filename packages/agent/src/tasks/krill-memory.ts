import { mebibyte, membersOnly, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from './task-ports.ts';

/** One large call can take the rest. */
const warningShare = 0.7;

/** Warns before the kernel kills a Krill that has reached its limit. */
export const checkKrillMemory = ({
  containers,
  memoryOf,
}: Pick<TaskPorts, 'containers' | 'memoryOf'>): Task => ({
  name: 'krill-memory',
  roles: membersOnly,
  everyMs: minuteMs,
  timeoutMs: 5 * minuteMs,
  isNeeded: (view) => view.containers !== null,
  run: async () => {
    const all = await containers.singletons();
    const krill = all.find(({ name, running }) => name === 'krill' && running);
    // A kernel may lack the memory controller.
    const memory = krill && (await memoryOf(krill.id).catch(() => null));
    if (!memory || memory.usedBytes < warningShare * memory.limitBytes) return {};
    const [used, limit] = [memory.usedBytes, memory.limitBytes].map((bytes) =>
      Math.round(bytes / mebibyte),
    );
    return {
      notes: [
        `Krill uses ${used} of its ${limit} MiB, and is killed if it needs more: raise limits.krillMiB`,
      ],
    };
  },
});
