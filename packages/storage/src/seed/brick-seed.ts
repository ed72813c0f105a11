import { existsSync, linkSync, mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, statfs } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { hourMs, type Ip, onVolume, parseRecord, paths } from '@krillmanager/core';
import {
  brickState,
  orWhenMissing,
  runCommand,
  runTar,
  seedMark,
  syncFileSystem,
} from '@krillmanager/host';
import {
  directoryLinkTarget,
  gfidLinkOf,
  metaDirOf,
  tarAttributes,
} from '../brick/brick-layout.ts';
import { chooseFullHeals, fullHealsSchema, markFullHeal } from '../brick/full-heals.ts';
import { markedBricks, readBrickIds } from '../brick/own-brick.ts';
import { readGfids } from '../brick/read-gfids.ts';

/** The GFID (GlusterFS's id) of a volume's root directory. */
const rootId = '00000000-0000-0000-0000-000000000001';

/** A seed is an archive of Krill's files in another brick. It fills a brick before that joins (docs/adr/0038). */
export function brickSeed({
  brick,
  volume,
  definitions,
}: {
  readonly brick: string;
  readonly volume: string;
  /** glusterd's directory with a file for each brick. */
  readonly definitions?: string;
} = paths) {
  const metadataDir = metaDirOf(brick);
  /** The staging directory has the layout of a brick, so that its content only has to be renamed. */
  const stagingDir = join(metadataDir, seedMark);
  const archiveOf = (id: string): string => join(volume, onVolume.seed, `${basename(id)}.tgz`);
  const fullHealsOf = (id: string): string => `${archiveOf(id)}.full-heals.json`;
  const brickIdOf = async (node: Ip) => (await readBrickIds(definitions)).get(node) ?? '';
  /** The brick's process makes this directory when it starts. */
  const hasJoined = (): boolean => existsSync(join(metadataDir, 'indices'));

  const clear = async (): Promise<void> => {
    await rm(join(brick, onVolume.krill), { recursive: true, force: true });
    // The seed's marker is removed last, so an interrupted run is repeated.
    for (const name of await orWhenMissing([], readdir(metadataDir)))
      if (name !== seedMark) await rm(join(metadataDir, name), { recursive: true });
    await rm(stagingDir, { recursive: true, force: true });
  };

  return {
    /** Whether this brick has recorded that the brick of that node lacks a change of this file. */
    isMarked: async (file: string, node: Ip): Promise<boolean> =>
      (await markedBricks([join(brick, file)])).has(await brickIdOf(node)),

    /** @throws Error if the archive might fill the volume, which Krill needs meanwhile */
    pack: async (id: string, lostNode: Ip): Promise<void> => {
      // Exit code 1, of both programs: Krill has changed a file meanwhile. The heal brings that one.
      const options = { accept: [1], timeoutMs: hourMs };
      const { stdout } = await runCommand(['du', '-sk', join(brick, onVolume.krill)], options);
      const { bavail, bsize } = await statfs(brick);
      if (1024 * Number.parseInt(stdout, 10) > bavail * bsize)
        throw new Error('the volume has too little free space');
      const input = JSON.stringify(await chooseFullHeals(brick, await brickIdOf(lostNode)));
      // In another process, because the volume may hang.
      await runCommand(['dd', `of=${fullHealsOf(id)}`], { input });
      const create = ['--create', `--file=${archiveOf(id)}`, '--use-compress-program=gzip -1'];
      await runTar(
        [...create, ...tarAttributes, `--directory=${brick}`, onVolume.krill],
        options,
      ).catch(async (error: unknown) => {
        await runCommand(['rm', '-f', archiveOf(id)]);
        throw error;
      });
    },

    /**
     * It blocks, and reads the volume directly, so it runs as a job in its own process.
     * @throws Error if the brick has data, or has joined meanwhile
     */
    unpack: async (id: string): Promise<void> => {
      if (!['absent', 'empty'].includes(await brickState(brick)))
        throw new Error(`${brick} is not empty`);
      await clear();
      await mkdir(stagingDir, { recursive: true });
      try {
        await runTar([
          '--extract',
          `--file=${archiveOf(id)}`,
          ...tarAttributes,
          `--directory=${stagingDir}`,
        ]);
        const ids = await readGfids(stagingDir, onVolume.krill);
        linkIds(stagingDir, ids);
        await markFullHeals(stagingDir, ids, fullHealsOf(id));
        await syncFileSystem(stagingDir);
      } catch (error) {
        await rm(stagingDir, { recursive: true });
        throw error;
      }
      if (hasJoined()) throw new Error('the brick has joined the volume meanwhile');
      for (const name of await readdir(metaDirOf(stagingDir)))
        await rename(join(metaDirOf(stagingDir), name), join(metadataDir, name));
      await rename(join(stagingDir, onVolume.krill), join(brick, onVolume.krill));
      await syncFileSystem(brick);
    },

    exists: async (): Promise<boolean> => existsSync(stagingDir),

    /** A seed that no `init` has used becomes outdated. Of a used one, only the marker is left. */
    discard: (): Promise<void> => (hasJoined() ? rm(stagingDir, { recursive: true }) : clear()),
  };
}

export type BrickSeed = ReturnType<typeof brickSeed>;

async function markFullHeals(root: string, ids: ReadonlyMap<string, string>, file: string) {
  const text = await orWhenMissing(null, readFile(file, 'utf8'));
  const fullHeals = parseRecord(text, fullHealsSchema, file, 'the brick heals without a seed');
  if (fullHeals === null) throw new Error(`${file} is missing`);
  const { brickId, gfids } = fullHeals;
  for (const [path, gfid] of ids)
    if (gfids.includes(gfid)) await markFullHeal(join(root, path), brickId);
}

/**
 * Creates the GFID link of each entry. The archive cannot bring these links: if the source reuses an
 * inode while tar runs, tar would give a new id the content of a deleted file.
 */
function linkIds(root: string, ids: ReadonlyMap<string, string>): void {
  const createdDirs = new Set<string>();
  const link = (path: string, isDirectory: boolean, parent: string): void => {
    const [entry, id] = [join(root, path), ids.get(path)];
    // The entry was being created, and had no GFID yet.
    if (id === undefined) {
      rmSync(entry, { recursive: true });
      return;
    }
    const gfidLink = gfidLinkOf(root, id);
    if (!createdDirs.has(dirname(gfidLink)))
      mkdirSync(dirname(gfidLink), { recursive: true, mode: 0o700 });
    createdDirs.add(dirname(gfidLink));
    if (isDirectory) {
      symlinkSync(directoryLinkTarget(parent, path), gfidLink);
      for (const each of readdirSync(entry, { withFileTypes: true }))
        link(join(path, each.name), each.isDirectory(), id);
    } else if (!existsSync(gfidLink)) linkSync(entry, gfidLink);
  };
  link(onVolume.krill, true, rootId);
}
