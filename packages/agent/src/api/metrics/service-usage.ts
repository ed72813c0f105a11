import { limits, type NodeStatus } from '@krillmanager/core';
import { containerUsage } from '@krillmanager/host';

/** The names are those of the metrics. */
export interface ServiceUsage {
  readonly service: string;
  readonly memory_bytes: number | undefined;
  readonly memory_limit_bytes: number | undefined;
  readonly open_files: number | undefined;
  readonly open_files_limit: number;
}

/** The usage and the limits of each running service. */
export async function serviceUsage(parts: NodeStatus['parts']): Promise<readonly ServiceUsage[]> {
  const runningParts = parts.filter((part) => part.running);
  const usage = await containerUsage(runningParts.map(({ id }) => id));
  return runningParts.map(({ name, id }) => ({
    service: name,
    memory_bytes: usage.get(id)?.memory?.usedBytes,
    memory_limit_bytes: usage.get(id)?.memory?.limitBytes,
    open_files: usage.get(id)?.openFiles,
    open_files_limit: limits.nofile,
  }));
}
