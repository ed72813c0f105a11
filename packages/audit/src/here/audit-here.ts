import { realpath, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  type ClusterSettings,
  type Containers,
  hardwareSigners,
  manifestWarningMs,
  notificationName,
  onVolume,
  paths,
  repositoryUris,
  serialSeconds,
  UserError,
} from '@krillmanager/core';
import {
  orWhenMissing,
  servedBelow,
  systemClock,
  viewWithoutLinks,
  withWorkDirectory,
} from '@krillmanager/host';
import { krillsRsyncTree, snapshotBytes } from '@krillmanager/krill-data';
import { type AuditInput, auditCas } from '../audit-cas.ts';
import { awaitTree } from './await-tree.ts';
import { rsyncContainer, validatorContainer } from './containers.ts';

interface AuditOptions extends Pick<AuditInput, 'progress' | 'restoredAtMs'> {
  /** Read Krill's data from this server's GlusterFS brick, which is much faster than the mounted volume. */
  readonly fromOwnBrick: boolean;
  /** Files that were fetched from other repositories since this time are taken from the cache. */
  readonly cachedSinceMs: number;
  /** Audit this copy of Krill's data directory instead, against the rsync tree that Krill wrote into it. */
  readonly copy?: string;
}

/**
 * Sets up an audit with this server's paths and containers. The audit compares the ROAs, ASPAs and
 * router keys in Krill's data with what this server serves and other repositories publish.
 */
export const auditHere =
  (containers: Pick<Containers, 'runOnce'>) =>
  (settings: ClusterSettings, { fromOwnBrick, cachedSinceMs, copy, ...options }: AuditOptions) =>
    withWorkDirectory(paths.state, async (workDirectory) => {
      // Krill could plant a symbolic link for root to follow, so this reads a `nosymfollow` mount.
      const data =
        copy ??
        join(await viewWithoutLinks(fromOwnBrick ? paths.brick : paths.volume), onVolume.krillData);
      if ((await orWhenMissing(null, stat(data))) === null) {
        throw new UserError("Krill's data cannot be read here", {
          hint: 'see "krillmanager status"',
        });
      }
      const ownRepository = await locateOwnRepository(settings, data);
      return auditCas({
        ...options,
        data,
        own:
          ownRepository && copy
            ? { ...ownRepository, tree: krillsRsyncTree(copy), outdated: null }
            : ownRepository,
        shell: rsyncContainer(containers, join(workDirectory, 'fetched')),
        validator: validatorContainer(containers, join(workDirectory, 'judged')),
        cache: { file: join(paths.local, 'audit-cache'), sinceMs: cachedSinceMs },
        hasHsm: hardwareSigners(settings).length > 0,
        lateMs: manifestWarningMs(settings),
        now: Date.now,
      });
    });

/**
 * Finds the rsync tree that this node serves, after waiting for it to catch up with RRDP.
 * `outdated` says why it has not, or is null. `serialMs` is the least time between two serials.
 * `tree` is null if this node serves none yet.
 * @returns null if Krill publishes only at a third party
 */
async function locateOwnRepository(
  settings: ClusterSettings,
  data: string,
): Promise<AuditInput['own']> {
  const { krill, domains, uris } = settings;
  if (krill.mode === 'third-party') return null;
  const served = servedBelow(paths.publish);
  const outdated = await awaitTree(
    await served.rrdp(notificationName(settings)),
    served.rsync,
    systemClock,
  );
  // Resolve the link once. Its target stays unchanged for some minutes, even if a new serial arrives.
  const linkTarget = await orWhenMissing(null, realpath(join(paths.publish, 'rsync/current')));
  // Use only the base name, because a compromised krillsync could point the link anywhere.
  const treePath =
    linkTarget && join(await viewWithoutLinks(paths.publish), 'rsync', basename(linkTarget));
  // The setting may be "MODULE/PATH". The tree is rsyncd's module, and the repository is at PATH.
  const pathInModule = uris.rsyncModule.split('/').slice(1);
  const anchor = {
    uri: `rsync://${domains.rsync}/ta/ta.cer`,
    file: join(paths.serving, 'ta/ta.cer'),
  };
  return {
    uri: repositoryUris(settings).rsync,
    tree: treePath && join(treePath, ...pathInModule),
    outdated,
    serialMs: 1000 * serialSeconds(settings, await snapshotBytes(data)),
    ...(krill.mode === 'testbed' && { anchor }),
  };
}
