import { type Containers, limits, mebibyte, writable } from '@krillmanager/core';
import { installedRelease, runContainer } from '@krillmanager/host';
import type { Shell } from '../shell.ts';

const nobodyUid = 65_534;

/**
 * A server need not have rsync or rpki-client, so these are the images' own. They read what others
 * have made. So they run without privileges, in one directory.
 */
const containerShell =
  (image: 'rsyncd' | 'krillsync', network: 'online' | 'offline') =>
  (containers: Pick<Containers, 'runOnce'>, directory: string): Shell => ({
    directory,
    uid: nobodyUid,
    run: async (script, input) => {
      const spec = {
        name: `audit-${process.pid}`,
        image: (await installedRelease()).images[image],
        ...(network === 'offline' && { isOffline: true as const }),
        argv: ['sh', '-c', `exec 2>&1; ${script}`],
        directory: '/mnt',
        env: { LC_ALL: 'C' },
        user: `${nobodyUid}:${nobodyUid}`,
        capabilities: [],
        mounts: [writable(directory, '/mnt')],
        memoryBytes: 256 * mebibyte,
        pids: limits.pids,
        nofile: 1024,
        stopSignal: 'SIGTERM',
        stopGraceSeconds: 2,
        health: null,
      };
      return (await runContainer(containers, spec, input)).stdout.toString('latin1');
    },
  });

export const rsyncContainer = containerShell('rsyncd', 'online');
export const rrdpProbeContainer = containerShell('krillsync', 'online');
export const validatorContainer = containerShell('krillsync', 'offline');
