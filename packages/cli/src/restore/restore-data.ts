import { randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import {
  listFormerData,
  onVolume,
  paths,
  type RestoreRecord,
  readJson,
  restoreOnly,
} from '@krillmanager/core';
import {
  bytesToRestore,
  checkManifests,
  convertData,
  describeMove,
  moveService,
  openBackup,
} from '@krillmanager/krill-data';
import { changeCluster } from '../run/change-cluster.ts';
import type { Context } from '../run/context.ts';
import { presentCluster } from '../run/present-cluster.ts';
import { checkNames } from '../status/check-names.ts';
import { compareData, type DataChange, describeChange } from './compare-data.ts';

/** Replaces Krill's data by that of a backup, or of a plain Krill that moves into this cluster. */
export async function restoreData(context: Context, file: string): Promise<number> {
  const { machine, options, say } = context;
  // A wrong place is reported before the file is read.
  const { settings, release } = await presentCluster(machine);
  const { domains, nodes } = settings;
  return machine.withWorkDirectory(async (work) => {
    say(`Checking ${file} …`);
    const backup = await openBackup(resolve(file), work);
    await convertData(backup, work, { containers: machine.containers, release, settings });
    await checkManifests(backup.data);
    const change = await compareData(backup, settings, machine.krillData);
    const formerAddress = await moveService(backup.data, domains, settings.uris.rsyncModule);
    const lost = [...describeChange(change), ...describeMove(formerAddress, domains)];
    for (const note of await checkNames(domains, nodes, machine.network.resolve)) say(`! ${note}`);
    if (options.dryRun && !options.json) machine.stdout.write(`${lost.join('\n')}\n`);
    const { krillVersion: _, ...from } = backup;
    return changeCluster(context, {
      name: 'restore',
      scope: restoreOnly({ id: randomUUID(), from, bytes: await bytesToRestore(backup.data) }),
      desired: () => presentCluster(machine, ({ stopped: _, ...started }) => started),
      planFields: change,
      confirm: () => context.confirm({ what: "Replacing Krill's data", lost, word: 'restore' }),
      isConfirmed: ({ kind }) => kind === 'data.replace',
      finish: (_desired, steps) => printRestored(context, change, steps),
    });
  });
}

async function printRestored({ machine, print }: Context, change: DataChange, steps: number) {
  const record = await readJson<RestoreRecord>(machine.files, onVolume.restore);
  const kept = (await listFormerData(machine)).map(
    (path) =>
      `Former data is in ${paths.volume}/${path}. It holds keys: remove it when all is well.\n`,
  );
  const result = { event: 'finished', ok: true, steps, ...change, before: record?.before ?? null };
  print(result, `Restored.\n${kept.join('')}`);
}
