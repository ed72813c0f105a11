import { readdir, readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { errorCode, mountAt } from '@krillmanager/host';

/**
 * The client processes of a GlusterFS mount. Each is a `glusterfs` whose last argument is the mount
 * point. Clients of containers on this machine are excluded. The kernel does not show whether a
 * client is alive. The connection of a dead client stays in /sys/fs/fuse/connections until it is
 * unmounted. A living client without bricks returns ENOTCONN, as the kernel does for a dead one.
 */
export async function clientsOf(mountPoint: string, proc = '/proc'): Promise<readonly number[]> {
  const hostNamespace = await mountNamespaceOf(`${proc}/1`);
  const clients: number[] = [];
  for (const pid of await processesIn(proc)) {
    const [program = '', ...rest] = await commandLine(`${proc}/${pid}/cmdline`);
    if (basename(program) !== 'glusterfs' || rest.at(-1) !== mountPoint) continue;
    if ((await mountNamespaceOf(`${proc}/${pid}`)) === hostNamespace) clients.push(Number(pid));
  }
  return clients;
}

/**
 * Kills hanging clients. If a client outlasts its mount, it keeps its locks on the bricks, including
 * Krill's. They last as long as the kernel keeps its connections alive.
 * @param pids found earlier; if one has exited, another process may have its PID by now
 */
export async function killClients(mountPoint: string, pids: readonly number[], proc = '/proc') {
  const clients = await clientsOf(mountPoint, proc);
  for (const pid of pids.filter((each) => clients.includes(each))) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch (error) {
      if (errorCode(error) !== 'ESRCH') throw error;
    }
  }
}

/** Empty if the process has exited, even if its parent has not collected it yet. */
async function commandLine(path: string): Promise<readonly string[]> {
  const text = await readProcFile(path);
  return text.replace(/\0$/, '').split('\0');
}

/** The PIDs of all processes, as /proc lists them. */
export const processesIn = async (proc: string): Promise<readonly string[]> =>
  (await readdir(proc)).filter((name) => /^\d+$/.test(name));

/** The content of a file in /proc; empty if the process has exited meanwhile. */
export const readProcFile = (path: string): Promise<string> =>
  readFile(path, 'utf8').catch(() => '');

/**
 * Identifies the mount namespace of a process by the number of the mount at its root, which no two
 * namespaces share. `ns/mnt` shows it too, but the agent cannot read that, because it may not trace
 * other processes (CAP_SYS_PTRACE). Null if the process has exited.
 */
export const mountNamespaceOf = async (directory: string): Promise<string | null> =>
  mountAt(await readProcFile(`${directory}/mountinfo`), '/')?.id ?? null;
