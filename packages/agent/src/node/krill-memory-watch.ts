import { type Containers, mebibyte } from '@krillmanager/core';
import type { ContainerMemory } from '@krillmanager/docker';
import { watchForNote } from './periodic.ts';

const everyMs = 60_000;
/** One large call can take the rest. */
const warningShare = 0.7;

interface MemoryPorts {
  readonly containers: Pick<Containers, 'singletons'>;
  readonly memoryOf: ContainerMemory;
  readonly clock: { now(): number };
}

/** Warns before the kernel ends a Krill that has reached its limit. */
export function krillMemoryWatch({ containers, memoryOf, clock }: MemoryPorts) {
  return watchForNote(everyMs, clock.now, async () => {
    const all = await containers.singletons().catch(() => []);
    const krill = all.find(({ name, running }) => name === 'krill' && running);
    const memory = krill && (await memoryOf(krill.id).catch(() => null));
    if (!memory || memory.usedBytes < warningShare * memory.limitBytes) return null;
    const [used, limit] = [memory.usedBytes, memory.limitBytes].map((bytes) =>
      Math.round(bytes / mebibyte),
    );
    return `Krill uses ${used} of its ${limit} MiB, and is killed if it needs more: raise limits.krillMiB`;
  });
}
