import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { type Audited, auditCas, type RsyncShell } from '@krillmanager/audit';
import {
  type ClusterSettings,
  type Containers,
  hardwareSigners,
  krillNumber,
  limits,
  manifestWarningMs,
  mebibyte,
  onVolume,
  paths,
  repositoryUris,
  UserError,
  writable,
} from '@krillmanager/core';
import { orWhenMissing, runContainer, withWorkDirectory } from '@krillmanager/host';
import { installedRelease } from '@krillmanager/node/release/installed-release';

interface Asked extends Pick<Audited, 'progress' | 'restoredAtMs'> {
  /** This server's copy of the volume is good. It is much faster than the volume. */
  readonly fromOwnCopy: boolean;
}

/** Audits Krill's data against what this server serves, and what other repositories publish. */
export const auditHere =
  (containers: Pick<Containers, 'runOnce'>) =>
  (settings: ClusterSettings, { fromOwnCopy, ...asked }: Asked) =>
    withWorkDirectory(paths.state, async (work) => {
      const data = join(fromOwnCopy ? paths.brick : paths.volume, onVolume.krillData);
      if ((await orWhenMissing(null, realpath(data))) === null) {
        throw new UserError("Krill's data cannot be read here", {
          hint: 'see "krillmanager status"',
        });
      }
      // The tree of one serial stays for some minutes, whatever is published meanwhile.
      const current = await orWhenMissing(null, realpath(join(paths.publish, 'rsync/current')));
      // The tree begins at rsyncd's module, and the repository may lie below that.
      const tree = current && join(current, ...settings.uris.rsyncModule.split('/').slice(1));
      const publishes = settings.krill.mode !== 'third-party';
      const serialMs = 1000 * krillNumber(settings, 'rrdp_delta_interval_min_seconds', 0);
      return auditCas({
        ...asked,
        data,
        own: publishes ? { uri: repositoryUris(settings).rsync, tree, serialMs } : null,
        shell: rsyncContainer(containers, join(work, 'fetched')),
        hasHsm: hardwareSigners(settings).length > 0,
        lateMs: manifestWarningMs(settings),
        now: Date.now,
      });
    });

const nobody = 65_534;

/** rsync talks to servers of others. So it runs without privileges, and can write to one directory. */
export const rsyncContainer = (
  containers: Pick<Containers, 'runOnce'>,
  directory: string,
): RsyncShell => ({
  directory,
  uid: nobody,
  run: async (script, input) => {
    const spec = {
      name: `audit-${process.pid}`,
      image: (await installedRelease()).images.rsyncd,
      argv: ['sh', '-c', `exec 2>&1; ${script}`],
      directory: '/mnt',
      env: { LC_ALL: 'C' },
      user: `${nobody}:${nobody}`,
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
