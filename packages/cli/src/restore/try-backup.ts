import { resolveBackup } from '@krillmanager/backup/archive/fetch-backup';
import { count, exitCodes, timeText } from '@krillmanager/core';
import { describeOthers } from '@krillmanager/restore/describe-others';
import { describeMissing } from '@krillmanager/restore/server-files';
import type { Context } from '../run/context.ts';
import { readOrigin } from '../wizard/read-origin.ts';

/** `restore --dry-run` on a server without a cluster. The Krill that tries the data has no network. */
export async function tryBackup(
  { machine, options, log, print }: Context,
  file: string,
): Promise<number> {
  log(`This server has no cluster. Trying ${file} with a Krill that has no network …`);
  const { madeAtMs, objects, others, notes, missing } = await machine.withWorkDirectory((work) =>
    readOrigin(resolveBackup(file), work, machine, options.krillConf),
  );
  const lines = [
    `Krill works with this data. It is from ${timeText(madeAtMs)}, and publishes ${count(objects, 'object')}.`,
    'Nothing was changed, and no parent was contacted. To restore it here, run "krillmanager init --wizard".',
    ...[...missing.map(describeMissing), ...notes, ...describeOthers(others, [])].map(
      (line) => `  ${line}`,
    ),
  ];
  const madeAt = new Date(madeAtMs).toISOString();
  print({ ok: true, madeAt, objects, others, missing, notes }, `${lines.join('\n')}\n`);
  return exitCodes.ok;
}
