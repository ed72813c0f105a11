import { resolve } from 'node:path';
import { installedRelease, type Machine, openMachine } from '@krillmanager/agent';
import {
  awaitPublished,
  awaitServed,
  type ClusterSettings,
  type Ip,
  onChange,
  onVolume,
  type Ports,
  paths,
  readableToAll,
  servicesOnly,
  usageError,
  withRestarted,
} from '@krillmanager/core';
import { requireRoot } from '@krillmanager/host';
import { compareData, type DataChange, describeChange } from '../backup/compare-data.ts';
import { describeMove, moveService } from '../backup/move-service.ts';
import { type OpenedBackup, openBackup } from '../backup/open-backup.ts';
import { putData } from '../backup/put-data.ts';
import { renewChanged, renewData } from '../backup/renew-data.ts';
import { formerData, replaceData } from '../backup/replace-data.ts';
import { upgradeData } from '../backup/upgrade-data.ts';
import { confirm } from '../confirm.ts';
import type { Options } from '../given-options.ts';
import { changeCluster, refuse } from '../init/apply-plan.ts';
import { print, say, sayRarely } from '../render/write-text.ts';
import { checkNames } from '../status/check-names.ts';
import { withWorkDirectory } from '../work-directory.ts';
import { heldTogether } from './accept.ts';
import { runningDesired } from './running.ts';

/** Replaces Krill's data by that of a backup, or of a plain Krill that moves into this cluster. */
export async function restoreCommand(options: Options, given?: string): Promise<number> {
  requireRoot('krillmanager restore');
  if (given === undefined) throw usageError('a file is missing', 'krillmanager restore FILE');
  const machine = openMachine();
  const release = await installedRelease();
  // Wrong places and wrong files are reported before anything is changed.
  const { settings } = await runningDesired(machine, (present) => present, release);
  return withWorkDirectory(paths.state, async (work) => {
    say(`Checking ${given} …`);
    const backup = await openBackup(resolve(given), work);
    await upgradeData(backup, work, { ...machine, release, settings });
    const change = await compareData(backup, settings);
    const former = await moveService(backup.data, settings.domains);
    const lines = [...describeChange(change), ...describeMove(former, settings.domains)];
    for (const note of await checkNames(settings.domains, settings.nodes)) say(`! ${note}`);
    if (options.dryRun) {
      print(options.json, change, `${lines.join('\n')}\n`);
      return 0;
    }
    await confirm({ what: "Replacing Krill's data", lost: lines, word: 'restore' }, options);
    return await restore({ machine, backup, change }, options);
  });
}

interface Restoration {
  readonly machine: Machine;
  readonly backup: OpenedBackup;
  readonly change: DataChange;
}

/** Copies the data beside that of the running Krill, replaces it, and starts Krill. */
async function restore({ machine, backup, change }: Restoration, options: Options) {
  let before: string | null = null;
  let former: readonly string[] = [];
  let publishes = false;
  const running = ({ stopped: _, ...settings }: ClusterSettings): ClusterSettings =>
    withRestarted(settings, ['krill']);
  const scope = servicesOnly({ krill: true });
  const restored = `${paths.volume}/${onVolume.krillRestored}`;
  return changeCluster(
    {
      ...{ name: 'restore', scope },
      desired: async () => runningDesired(machine, running, await installedRelease()),
      before: async (desired, _ports, look) => {
        // Krill must be able to start again.
        refuse(scope.check(await look(), desired));
        const present = `${paths.volume}/${onVolume.krillData}`;
        const renewedAtMs = Date.now();
        publishes = await renewData(backup.data, present, backup.madeAtMs, renewedAtMs);
        const tell = sayRarely();
        await putData(backup.data, restored, (done, of) =>
          tell(`  ${done} of ${of} files are on the volume`),
        );
        say('Replacing the data: Krill is away until it has started again …');
        const stopped = () => renewChanged(restored, present, renewedAtMs);
        before = await replaceData(
          machine,
          { trustAnchor: backup.trustAnchor, stopped },
          new Date(),
        );
        former = await formerData(machine.files);
      },
      finish: async ({ nodes }, steps, ports) => {
        if (publishes) await awaitRestored(ports, nodes);
        const kept = former.map(
          (path) =>
            `Former data is in ${paths.volume}/${path}. It holds keys: remove it when all is well.\n`,
        );
        const result = { event: 'finished', ok: true, steps, ...change, before };
        print(options.json, result, `Restored.\n${kept.join('')}`);
      },
    },
    options,
  );
}

/** The nodes hold an update that removes much. The operator has already agreed to this one. */
async function awaitRestored(ports: Ports, nodes: readonly Ip[]): Promise<void> {
  const progress = onChange(say);
  const version = await awaitPublished(ports, progress);
  await awaitServed(version, ports, {
    nodes,
    hint: 'Krill runs with the restored data; see "krillmanager status"',
    progress,
    onLook: async (answers) => {
      const holding = [...answers].filter(([, { held }]) => held?.session === version.session);
      const held = heldTogether(new Map(holding));
      if (held === null) return;
      await ports.files.write(onVolume.accepted, JSON.stringify(held.update), readableToAll);
    },
  });
}
