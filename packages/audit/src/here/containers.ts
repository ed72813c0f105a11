import { type Containers, limits, mebibyte, writable } from '@krillmanager/core';
import { installedRelease, runContainer } from '@krillmanager/host';
import type { Shell } from '../shell.ts';

const nobodyUid = 65_534;

/**
 * Runs the audit's shell scripts in one-off containers, because the host may lack rsync and
 * rpki-client. The image "krillsync" includes rpki-client. Both programs parse untrusted data, so
 * they run without privileges, and only one directory is mounted.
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
