import { paths } from '@krillmanager/core';
import { runCommand, systemctl } from '@krillmanager/host';
import { clientsOf, readProcFile } from './client-process.ts';
import { mountUnit } from './volume-mount.ts';

/**
 * The memory of a mount's client that the kernel cannot free; null if no client runs. After a remount,
 * the former client lives until its last file is closed. So only the youngest one counts.
 */
export async function clientBytes(mountPoint: string, proc = '/proc'): Promise<number | null> {
  const read = async (pid: number) => {
    const stat = await readProcFile(`${proc}/${pid}/stat`);
    const [, kib] = /^RssAnon:\s+(\d+)/m.exec(await readProcFile(`${proc}/${pid}/status`)) ?? [];
    // Field 22 of proc_pid_stat(5).
    return kib === undefined ? [] : { startedAt: Number(stat.split(' ')[21]), kib: Number(kib) };
  };
  const clients = (await Promise.all((await clientsOf(mountPoint, proc)).map(read))).flat();
  const [youngest] = clients.toSorted((a, b) => b.startedAt - a.startedAt);
  return youngest === undefined ? null : youngest.kib * 1024;
}

/** The memory of the volume's client, and the limit of its unit. Null: it has no client, or no limit. */
export async function readClientMemory() {
  const limit = await runCommand(systemctl('show', '--value', '--property=MemoryMax', mountUnit));
  return { bytes: await clientBytes(paths.volume), limitBytes: Number(limit.stdout) || null };
}
