import { limits, type NodeStatus } from '@krillmanager/core';
import type { ContainerMemory } from '@krillmanager/docker';
import { maxOpenFiles } from '@krillmanager/host';

/** The names are those of the metrics. */
export interface ServiceUsage {
  readonly service: string;
  readonly memory_bytes: number | undefined;
  readonly memory_limit_bytes: number | undefined;
  readonly open_files: number | undefined;
  readonly open_files_limit: number;
}

/** The usage and the limits of each running service. */
export const serviceUsage =
  (memoryOf: ContainerMemory) =>
  async (parts: NodeStatus['parts']): Promise<readonly ServiceUsage[]> => {
    const runningParts = parts.filter((part) => part.running);
    const files = await maxOpenFiles(runningParts.map(({ id }) => id)).catch(() => new Map());
    return Promise.all(
      runningParts.map(async ({ name, id }) => {
        const memory = await memoryOf(id).catch(() => null);
        return {
          service: name,
          memory_bytes: memory?.usedBytes,
          memory_limit_bytes: memory?.limitBytes,
          open_files: files.get(id),
          open_files_limit: limits.nofile,
        };
      }),
    );
  };
