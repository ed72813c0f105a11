import { readdir, readFile } from 'node:fs/promises';

/** For each container id, the highest number of open files among its processes. */
export async function maxOpenFiles(
  containers: readonly string[],
  proc = '/proc',
): Promise<ReadonlyMap<string, number>> {
  const most = new Map<string, number>();
  for (const process of (await readdir(proc)).filter((name) => /^\d+$/.test(name))) {
    // A process may end at any moment.
    const groups = await readFile(`${proc}/${process}/cgroup`, 'latin1').catch(() => '');
    const container = containers.find((id) => groups.includes(id));
    if (container === undefined) continue;
    const files = await readdir(`${proc}/${process}/fd`).catch(() => []);
    most.set(container, Math.max(most.get(container) ?? 0, files.length));
  }
  return most;
}
