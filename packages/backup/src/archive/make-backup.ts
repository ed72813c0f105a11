import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import {
  type KrillKey,
  kilobytes,
  minuteMs,
  onVolume,
  rethrowAs,
  UserError,
} from '@krillmanager/core';
import {
  type Archive,
  filesBelow,
  orWhenMissing,
  readText,
  removeLinks,
  runTar,
  timeInName,
  writeArchive,
} from '@krillmanager/host';
import {
  describeDamage,
  type ExportList,
  exportList,
  findDamage,
  readRepository,
} from '@krillmanager/krill-data';
import { incompleteName } from '../retention/list-backups.ts';
import { temporaryFiles } from '../source/command-archive.ts';
import {
  type BackupList,
  backupList,
  configurationPart,
  hashesOf,
  volumePart,
} from './backup-list.ts';
import type { PackedHistory } from './packed-history.ts';

export interface Backup extends Archive {
  /** Objects in Krill's own repository. */
  readonly objects: number;
  /** Only of an incomplete backup, whose `file` then has another name. */
  readonly missingKeys?: readonly KrillKey[];
  /** The same, for the missing commands and change sets. */
  readonly gaps?: readonly string[];
}

export interface BackupSource {
  /** See writeExport. */
  readonly krill: Readable;
  /** The old commands that this export leaves out. */
  readonly history?: PackedHistory;
  /** The archive of commands from another node's brick, as tar. Without it, `volume` is read. */
  readonly commands?: Buffer | undefined;
  /** The mount point of the volume. */
  readonly volume: string;
  /** The text of krillmanager.yaml; null if this server has none. */
  readonly configuration: string | null;
  readonly release: string;
  readonly cluster: string;
  readonly now: Date;
  /** See writeArchive. */
  readonly isNameGenerated?: boolean;
  readonly spareDirectory?: string;
  /** Data with a gap makes an incomplete backup, instead of none. */
  readonly allowsGaps?: boolean;
  readonly progress: (line: string) => void;
  /** Reads the copy of Krill's data again. If it throws, no backup is made. */
  readonly check?: (data: string) => Promise<{ readonly missingKeys: readonly KrillKey[] }>;
}

/** What a backup contains of the volume beside Krill's data: settings, certificates and accounts. */
const settingsPaths = [
  onVolume.cluster,
  'config',
  'tls',
  onVolume.krillGuard,
  onVolume.trustAnchor,
];

/** Another brick may have the missing file. */
export class GapInData extends UserError {}

export const makeBackup = (file: string, source: BackupSource): Promise<Backup> =>
  writeArchive<Omit<Backup, keyof Archive>>(
    file,
    async (workDir) => {
      const content = join(workDir, 'content');
      const data = join(content, volumePart, onVolume.krillData);
      await mkdir(data, { recursive: true });
      await unpackExport(Readable.from(withProgress(source)), data);
      await copySettings(source, workDir);
      for (const path of [onVolume.krillGuard, onVolume.trustAnchor])
        await removeLinks(join(content, volumePart, path));
      const gaps = await refuseLostData(join(content, volumePart), source);
      const { missingKeys = [] } =
        (await source
          .check?.(data)
          .catch(
            rethrowAs('no backup was made', 'the earlier backups stay; see "krillmanager audit"'),
          )) ?? {};
      const objects = (await readRepository(data))?.objects.size ?? 0;
      source.progress(`packing ${objects} objects`);
      const { parts = [], hashes = {} } = (await source.history?.complete(content)) ?? {};
      const { release, now, cluster } = source;
      const list: BackupList = {
        format: 1,
        release,
        madeAt: now.toISOString(),
        cluster,
        objects,
        ...(missingKeys.length > 0 && { missingKeys: missingKeys.map(({ id }) => id) }),
        files: { ...(await hashesOf(content)), ...hashes },
      };
      await writeFile(join(content, backupList), JSON.stringify(list, null, 1), { mode: 0o600 });
      const others = (await readdir(content)).filter((name) => name !== backupList);
      const archiveContent = { directory: content, names: [backupList, ...others], parts };
      const missing = {
        ...(missingKeys.length > 0 && { missingKeys }),
        ...(gaps.length > 0 && { gaps }),
      };
      const isComplete = missingKeys.length + gaps.length === 0;
      return {
        ...archiveContent,
        about: { objects, ...missing },
        ...(!isComplete && { file: incompleteName(file) }),
      };
    },
    source,
  );

async function* withProgress({ krill, progress }: BackupSource): AsyncIterable<Buffer> {
  let bytes = 0;
  for await (const chunk of krill as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    progress(`${kilobytes(bytes)} are copied`);
    yield chunk;
  }
}

/** Later files of an export replace earlier ones, and its list names the files that still exist. */
async function unpackExport(copy: Readable, data: string): Promise<void> {
  await runTar(['--extract', '--ignore-zeros', `--directory=${data}`], { input: copy });
  // Krill's account may have written this export.
  await removeLinks(data);
  const { files } = JSON.parse(await readText(join(data, exportList))) as ExportList;
  const expectedFiles = new Set(files);
  for (const file of await filesBelow(data)) {
    if (!expectedFiles.delete(file)) await rm(join(data, file));
  }
  const [missingFile] = expectedFiles;
  if (missingFile !== undefined) throw new Error(`the copy of Krill's data lacks ${missingFile}`);
}

/** Scheduled backups of lost or damaged data would replace the good ones, one each day. @returns the gaps */
async function refuseLostData(
  volume: string,
  { allowsGaps }: BackupSource,
): Promise<readonly string[]> {
  const state = await orWhenMissing('', readText(join(volume, onVolume.krillState)));
  if (!state.includes('"initialised"')) return [];
  const hint = 'run "krillmanager restore FILE" with an earlier backup';
  const data = join(volume, onVolume.krillData);
  if (!(await readdir(data, { withFileTypes: true })).some((entry) => entry.isDirectory())) {
    const problem = 'Krill was initialised, but its data directory is empty: no backup was made';
    throw new UserError(problem, { hint });
  }
  const damage = await findDamage(data);
  const problem = `Krill's data is damaged, so no backup was made: ${describeDamage(damage)}`;
  if (damage.emptyFiles.length > 0) throw new UserError(problem, { hint });
  if (damage.gaps.length === 0 || allowsGaps) return damage.gaps.map(({ file }) => file);
  throw new GapInData(problem, {
    hint: 'do not restart Krill, and put the file back: see "krillmanager explain data-damaged"',
  });
}

/** In another process, because the volume may hang. */
async function copySettings(
  { volume, configuration, commands }: BackupSource,
  workDir: string,
): Promise<void> {
  const archive = join(workDir, 'small');
  // The list of publishers is replaced at each serial, which could fail its reader on another node.
  const excludes = [
    ...temporaryFiles,
    onVolume.publisherList,
    ...(commands ? [onVolume.commands] : []),
  ].map((pattern) => `--exclude=${pattern}`);
  const source = [`--directory=${volume}`, ...excludes, ...settingsPaths];
  // Exit code 1: a file was replaced meanwhile, and its whole former content was read.
  await runTar(['--create', `--file=${archive}`, ...source], {
    accept: [1],
    timeoutMs: 30 * minuteMs,
  });
  const content = join(workDir, 'content');
  await runTar(['--extract', `--file=${archive}`, `--directory=${join(content, volumePart)}`]);
  if (commands)
    await runTar(['--extract', `--directory=${join(content, volumePart)}`, onVolume.commands], {
      input: Readable.from(commands),
    });
  if (configuration === null) return;
  await writeFile(join(content, configurationPart), configuration, { mode: 0o600 });
}

/** e.g. backup-20261121-153012.tgz, in UTC. */
export const backupName = (now: Date): string => `backup-${timeInName(now)}.tgz`;
