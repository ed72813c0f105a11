/**
 * What containers use, from the kernel's own files. Docker 20.10 has the same numbers, but gives
 * them only once a second, and a caller waits for that.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';

export interface ContainerUsage {
  /** As `docker stats` shows it. Null if the kernel lacks the memory controller. */
  readonly memory: { readonly usedBytes: number; readonly limitBytes: number } | null;
  /** The highest number of open files among its processes. */
  readonly openFiles: number;
}

/** For each id of a container that runs. */
export async function containerUsage(
  containers: readonly string[],
  root = '',
): Promise<ReadonlyMap<string, ContainerUsage>> {
  const usage = new Map<string, ContainerUsage>();
  for (const process of readdirSync(`${root}/proc`).filter((name) => /^\d+$/.test(name))) {
    const groups = readKernelFile(`${root}/proc/${process}/cgroup`);
    const container = containers.find((id) => groups.includes(id));
    if (container === undefined) continue;
    const files = await readdir(`${root}/proc/${process}/fd`).catch(() => []);
    const known = usage.get(container);
    usage.set(container, {
      memory: known?.memory ?? readMemory(groups, `${root}/sys/fs/cgroup`),
      openFiles: Math.max(known?.openFiles ?? 0, files.length),
    });
  }
  return usage;
}

/** Empty if the process or its cgroup has ended. These files never wait for a disk. */
function readKernelFile(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}

/** @param groups the process's file `cgroup` */
function readMemory(groups: string, cgroups: string): ContainerUsage['memory'] {
  const version1 = /^\d+:memory:(.+)$/m.exec(groups)?.[1];
  const [directory, usage, limit, freeable] =
    version1 === undefined
      ? [/^0::(.+)$/m.exec(groups)?.[1], 'current', 'max', /^inactive_file (\d+)/m]
      : [`/memory${version1}`, 'usage_in_bytes', 'limit_in_bytes', /^total_inactive_file (\d+)/m];
  const read = (name: string): string => readKernelFile(`${cgroups}${directory}/memory.${name}`);
  const [totalBytes = 0, limitBytes = 0] = [usage, limit].map((name) => Number(read(name)));
  if (!(totalBytes > 0 && limitBytes > 0)) return null;
  return { usedBytes: totalBytes - Number(freeable.exec(read('stat'))?.[1] ?? 0), limitBytes };
}
