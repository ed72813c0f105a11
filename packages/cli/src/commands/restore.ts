import { withRestoreLease } from '@krillmanager/audit/hold/restore-lease';
import { resolveBackup } from '@krillmanager/backup/archive/fetch-backup';
import { recordTrial } from '@krillmanager/backup/inventory/last-trial';
import {
  count,
  exitCodes,
  messageOf,
  notAMember,
  removeSecrets,
  timeText,
  usageError,
} from '@krillmanager/core';
import { describeOthers } from '@krillmanager/restore/describe-others';
import { describeMissing } from '@krillmanager/restore/server-files';
import { currentSettings } from '../configuration/current-settings.ts';
import { restoreData } from '../restore/restore-data.ts';
import type { Context } from '../run/context.ts';
import { readOrigin } from '../wizard/read-origin.ts';

export async function restoreCommand(context: Context, file?: string): Promise<number> {
  context.machine.requireRoot('krillmanager restore');
  if (file === undefined) throw usageError('a file is missing', 'krillmanager restore FILE');
  if ((await currentSettings(context.machine)).settings === null) {
    if (context.options.dryRun) return tryBackup(context, file);
    throw notAMember(
      'run "krillmanager init --wizard", and choose the backup there; or only try it, with --dry-run',
    );
  }
  const restore = () => restoreData(context, file);
  return context.options.dryRun
    ? withVerdict(context, file, restore)
    : withRestoreLease(context.machine, restore);
}

/** A trial is what proves a backup, so its result is kept: as an event, and for `backup list`. */
async function withVerdict(
  { machine, options, log }: Context,
  given: string,
  tryIt: () => Promise<number>,
): Promise<number> {
  const file = removeSecrets(given, []);
  const record = async (failure: string | null): Promise<void> => {
    const atMs = machine.clock.now();
    const text = `restore --dry-run: ${failure === null ? `Krill works with ${file}` : `${file} has failed: ${failure}`}`;
    await machine.recordEvent({
      atMs,
      kind: 'command',
      code: 'restore',
      text,
      login: await machine.login(),
    });
    await recordTrial(machine.files, { atMs, file, ok: failure === null }).catch((error: unknown) =>
      log(`! "backup list" will not show this trial: ${messageOf(error)}`),
    );
  };
  const code = await tryIt().catch(async (error: unknown) => {
    await record(messageOf(error));
    throw error;
  });
  await record(null);
  if (!options.json)
    machine.stdout.write(
      `✓ Krill works with ${file}, and it can be restored here. Nothing was changed.\n`,
    );
  return code;
}

/** `restore --dry-run` on a server without a cluster. The Krill that tries the data has no network. */
async function tryBackup({ machine, options, log, print }: Context, file: string): Promise<number> {
  log(`This server has no cluster. Trying ${file} with a Krill that has no network …`);
  const origin = await machine.withWorkDirectory((work) =>
    readOrigin(resolveBackup(file), work, machine, options.krillConf),
  );
  const { madeAtMs, counts, objects, others, notes, missing } = origin;
  const roas = counts.roas === null ? 'an unknown number of ROAs' : count(counts.roas, 'ROA');
  const nextStep =
    origin.text === null
      ? 'To migrate, stop the old Krill, and take a new copy: this one lacks what that Krill does from now on.'
      : 'To restore it here, run "krillmanager init --wizard".';
  const lines = [
    ...[...missing.map(describeMissing), ...notes, ...describeOthers(others, [])].map(
      (line) => `  ${line}`,
    ),
    `${missing.length > 0 ? '! Krill works with this data, but this server lacks the files above.' : '✓ Krill works with this data.'} It is from ${timeText(madeAtMs)}, has ${count(counts.cas, 'CA')} and ${roas}, and publishes ${count(objects, 'object')}.`,
    'Nothing was changed, and no parent or repository was contacted.',
    nextStep,
  ];
  const madeAt = new Date(madeAtMs).toISOString();
  print({ ok: true, madeAt, ...counts, objects, others, missing, notes }, `${lines.join('\n')}\n`);
  return exitCodes.ok;
}
