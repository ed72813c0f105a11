import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab, LabHost } from '@krillmanager/testkit/lab';

/**
 * The bytes that a service's container cannot free: its processes, its tmpfs and its sockets. Debian
 * has cgroup v2, which charges all three to the container's limit. Version 1 leaves the sockets out.
 */
export async function memoryWithSockets(lab: Lab, host: LabHost, service: string): Promise<number> {
  const container = `krillmanager-${service}`;
  const [stat, processes, sockets] = await Promise.all([
    lab.sh(
      host,
      `docker exec ${container} sh -c 'cd /sys/fs/cgroup; cat memory.stat 2>&- || cat memory/memory.stat'`,
    ),
    lab.sh(host, `docker top ${container} -o pid`),
    lab.sh(host, 'ss --tcp --numeric --memory --processes --oneline'),
  ]);
  const pids = new Set(processes.match(/\d+/g));
  const ownSockets = sockets
    .split('\n')
    .filter((line) => pids.has(/pid=(\d+)/.exec(line)?.[1] ?? ''));
  // Received, reserved and queued bytes.
  const socketBytes = ownSockets.join().matchAll(/[(,][rfw](\d+)(?=,)/g);
  const figures = [...stat.matchAll(/^(?:anon|rss|shmem) (\d+)$/gm), ...socketBytes];
  return figures.reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}

/** With new workers, because old ones keep the memory that they have freed. */
export async function idleNginxMemory(lab: Lab, host: LabHost): Promise<number> {
  await lab.sh(host, 'docker kill --signal HUP krillmanager-nginx');
  await sleep(3000);
  return memoryWithSockets(lab, host, 'nginx');
}
