import { floodBytes, mebibyte, minuteMs } from '@krillmanager/core';
import { hasSettings, settingsOf, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** Warn at this share of the memory limit, because one large request can use up the rest. */
const warningShare = 0.7;

/** Warns before the kernel kills a Krill that has reached its limit. */
export const checkKrillMemory = ({ containers, krill, docker }: TaskPorts): Task => ({
  name: 'krill-memory',
  everyMs: minuteMs,
  isNeeded: (view) => view.containers !== null && hasSettings(view),
  run: async (view) => {
    const singletons = await containers.singletons();
    const container = singletons.find(({ name, running }) => name === 'krill' && running);
    // A kernel may lack the memory controller.
    const memory = container && (await docker.memoryOf(container.id));
    if (!memory) return {};
    const toMiB = (bytes: number): number => Math.round(bytes / mebibyte);
    const usage = `Krill uses ${toMiB(memory.usedBytes)} of its ${toMiB(memory.limitBytes)} MiB`;
    if (memory.usedBytes >= warningShare * memory.limitBytes)
      return { notes: [`${usage}, and is killed if it needs more: raise limits.krillMiB`] };
    const messagesBytes = floodBytes(settingsOf(view), await krill.capabilities());
    if (memory.usedBytes + messagesBytes <= memory.limitBytes) return {};
    return {
      notes: [
        `${usage}, and strangers can make it need ${toMiB(messagesBytes)} more, with one largest message for each node: raise limits.krillMiB, or lower post_limit_rfc8181 and post_limit_rfc6492 in krill.settings`,
      ],
    };
  },
});
