import { Agent } from 'node:https';
import { join } from 'node:path';
import { auditAdapters } from '@krillmanager/audit/here/adapters';
import { backupAdapters } from '@krillmanager/backup/adapters';
import { backupJob } from '@krillmanager/backup/jobs';
import { removalPorts, removedBackups } from '@krillmanager/backup/removal/removed-backups';
import type { DesiredServing, Ip, KrillLocks } from '@krillmanager/core';
import { minuteMs, onVolume, paths, rootOnly } from '@krillmanager/core';
import { copyDurably, localStore, viewWithoutLinks, withoutLinks } from '@krillmanager/host';
import { krillApi, throughNginx } from '@krillmanager/krill-api';
import { findOtherParties, openKrillData } from '@krillmanager/krill-data';
import { holdKrill } from '@krillmanager/krill-locks/hold-krill';
import { hasGoodBrick } from '@krillmanager/plan';
import { readManifests } from '@krillmanager/restore/count-reissued';
import { localDryRun, tryKrillHere } from '@krillmanager/restore/local-dry-run';
import { rejoinParents } from '@krillmanager/restore/rejoin-parents';
import { sharedFiles } from '@krillmanager/storage/restore/shared-files';
import { clusterBricks } from '@krillmanager/storage/routes/brick-routes';
import { askForTrial } from '@krillmanager/trial/trial-route';
import { askForKrillImage } from '@krillmanager/trial/try-image';
import { tryServing } from '@krillmanager/trial/try-serving';
import { collectFacts, type Machine } from './machine.ts';

/** The adapters that only commands and jobs use. The agent stays small because it does not load them. */
export function commandAdapters(machine: Machine) {
  const bricks = clusterBricks(machine);
  const currentData = async (): Promise<string> => {
    const { settings } = await localStore(machine.local).load();
    const isGood = settings !== null && (await hasGoodBrick(settings, machine));
    return join(await viewWithoutLinks(isGood ? paths.brick : paths.volume), onVolume.krillData);
  };
  return {
    facts: (release: string) => collectFacts(machine, release),

    // The volume
    bricks,
    copyToVolume: (file: string, path: string) =>
      copyDurably(file, join(paths.volume, path), rootOnly),
    holdKrill: async (timeoutMs: number): Promise<KrillLocks> => {
      const { check, release } = await holdKrill(timeoutMs);
      return { requireHeld: () => check().throwIfAborted(), release };
    },

    // Krill's data
    /** Krill's data directory where it is quickest to read. */
    currentData,
    /** Krill's API and data directory, and the RRDP directory that this node serves. */
    roaSources: () => ({
      api: krillApi(throughNginx(machine.files, 5 * minuteMs, new Agent({ keepAlive: true }))),
      data: async () => join(await viewWithoutLinks(paths.volume), onVolume.krillData),
      copy: currentData,
      served: async () => join(await viewWithoutLinks(paths.publish), 'rrdp'),
    }),
    otherParties: async (address: string) => findOtherParties(await currentData(), address),
    manifests: () =>
      withoutLinks(paths.volume, (view) => readManifests(join(view, onVolume.krillData))),
    ...auditAdapters(machine.containers),

    // Backup and restore
    ...backupAdapters(machine),
    backups: removedBackups(removalPorts(machine)),
    backUp: (directory: string) => machine.jobs.run(backupJob, { directory, allowsGaps: true }),
    krillData: openKrillData(paths.volume, machine.files, {
      shared: sharedFiles({ ...machine, bricks }),
      readable: currentData,
    }),
    dryRunData: localDryRun({ ...machine, currentData }),
    rejoinParents: (cas: readonly string[], log: (line: string) => void) =>
      rejoinParents(cas, krillApi(throughNginx(machine.files, 5 * minuteMs)), log),

    // Trials before a change
    tryServing: (service: 'nginx' | 'rsyncd', desired: DesiredServing) =>
      tryServing(service, desired, machine),
    tryKrillImage: (node: Ip) => askForKrillImage(machine, node),
    tryKrill: (node: Ip, self: Ip) => askForTrial(machine, node, self),
    tryKrillOffline: tryKrillHere(machine),
  };
}
