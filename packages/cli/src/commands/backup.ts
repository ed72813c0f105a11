import { stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import {
  copyBackup,
  httpAgents,
  installedRelease,
  krillCopy,
  localStore,
  openMachine,
} from '@krillmanager/agent';
import { messageOf, paths, UserError, usageError } from '@krillmanager/core';
import { orWhenMissing, requireRoot } from '@krillmanager/host';
import { findKrill } from '../backup/find-krill.ts';
import { backupName, kilobytes, makeBackup } from '../backup/make-backup.ts';
import { confirm } from '../confirm.ts';
import type { Options } from '../given-options.ts';
import { print, say, sayRarely } from '../render/write-text.ts';

/** Saves Krill's data and all that this cluster cannot make again in one archive. */
export async function backupCommand(options: Options, given?: string): Promise<number> {
  requireRoot('krillmanager backup');
  const now = new Date();
  const name = backupName(now);
  const file = await archiveFile(given, name);
  const machine = openMachine();
  const { cluster, settings } = await localStore(machine.local).recall();
  if (cluster === null || settings === null) {
    throw new UserError('this server is not a member of a cluster', {
      hint: 'there is nothing to save; run "krillmanager init" first',
    });
  }
  const krill = await findKrill(settings, httpAgents(), machine.clock);
  const from = krill === null ? 'Krill does not run' : `from Krill on ${krill}`;
  const { remote, keepRemote } = settings.backup;
  const copies = remote !== undefined && options.local !== true;
  if (options.dryRun) {
    const then = copies ? `, and copy it to ${remote}` : '';
    print(options.json, { file, krill }, `would write ${file} (${from})${then}\n`);
    return 0;
  }
  if (await orWhenMissing(null, stat(file))) {
    await confirm({ what: 'Replacing a file', lost: [file], word: 'replace' }, options);
  }
  say(`Copying Krill's data (${from}) …`);
  const tell = sayRarely();
  const backup = await makeBackup(file, {
    krill: await krillCopy(machine, krill),
    volume: paths.volume,
    configuration: await machine.local.read(paths.configuration),
    release: (await installedRelease()).release,
    cluster: cluster.id,
    now,
    progress: (line) => tell(`  ${line}`),
  });
  const { bytes, objects } = backup;
  const size = `${kilobytes(bytes)}, ${objects} objects`;
  const copy = copies ? await copyTo({ remote, keepRemote }, file, name) : null;
  const where = copy === null ? '' : `Copied to ${copy}.\n`;
  print(
    options.json,
    copy === null ? backup : { ...backup, copy },
    `${file}: ${size}. It contains private keys: keep it safe.\n${where}`,
  );
  return 0;
}

async function copyTo(settings: Parameters<typeof copyBackup>[0], file: string, name: string) {
  say(`Copying it to ${settings.remote} …`);
  try {
    return await copyBackup(settings, file, name);
  } catch (cause) {
    throw new UserError(`${file} is complete, but it was not copied: ${messageOf(cause)}`, {
      hint: `see "rclone lsd ${settings.remote}"; --local makes a backup without a copy`,
      cause,
    });
  }
}

/** Only the usual directory may be missing. @throws UserError (usage) if the place is unsuitable */
export async function archiveFile(given: string | undefined, name: string): Promise<string> {
  if (given === undefined) return join(paths.backups, name);
  const path = resolve(given);
  const found = await orWhenMissing(null, stat(path));
  const isDirectory = found?.isDirectory() === true;
  // The archive is renamed to this path, so it would replace /dev/null.
  if (found !== null && !isDirectory && !found.isFile()) {
    throw usageError(`${path} is not a regular file`, 'name a file or a directory');
  }
  const file = isDirectory ? join(path, name) : path;
  if (`${file}/`.startsWith(`${paths.volume}/`)) {
    throw usageError(
      `${file} is on the volume that the archive has to outlast`,
      'name a file elsewhere',
    );
  }
  if ((await orWhenMissing(null, stat(dirname(file)))) === null) {
    throw usageError(`there is no directory ${dirname(file)}`, 'create it, or name another file');
  }
  return file;
}
