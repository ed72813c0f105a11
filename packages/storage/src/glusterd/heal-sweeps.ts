import { basename } from 'node:path';
import { type HostFiles, rootOnly, volumeName, volumeOptions } from '@krillmanager/core';
import { readProcFile } from '../volume/client-process.ts';

const daemonFiles = {
  volfile: `/var/lib/glusterd/vols/${volumeName}/${volumeName}-shd.vol`,
  pidFile: `/run/gluster/shd/${volumeName}/${volumeName}-shd.pid`,
};

const optionLine = (seconds: string | undefined): string => `option heal-timeout ${seconds}\n`;
const usualLine = optionLine(volumeOptions['cluster.heal-timeout']);
/** Sweeps must not end: only they remove deleted files from the index. */
const hourlyLine = optionLine('3600');

/**
 * Sets how often this server's self-heal daemon sweeps the index of its brick.
 *
 * It edits the daemon's volfile, and not the volume's option. An absent server would miss a change of
 * the volume, and cannot import it if it returns with GlusterFS 11. glusterd writes the usual interval
 * again whenever it makes the volfile. At any interval, the daemon sweeps as soon as a brick connects.
 * @returns whether the interval has changed
 */
export async function setHealSweeps(
  local: Pick<HostFiles, 'read' | 'write'>,
  interval: 'usual' | 'hourly',
  { volfile, pidFile } = daemonFiles,
): Promise<boolean> {
  const [from, to] = interval === 'hourly' ? [usualLine, hourlyLine] : [hourlyLine, usualLine];
  const text = await local.read(volfile);
  if (!text?.includes(from)) return false;
  await local.write(volfile, text.replace(from, to), rootOnly);
  const pid = Number.parseInt((await local.read(pidFile)) ?? '', 10);
  // If the daemon has exited, another process may have its PID. The next daemon reads the file.
  const [program = ''] = (await readProcFile(`/proc/${pid}/cmdline`)).split('\0');
  if (basename(program) === 'glusterfs') process.kill(pid, 'SIGHUP');
  return true;
}
