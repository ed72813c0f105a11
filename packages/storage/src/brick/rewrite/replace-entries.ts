/**
 * Replaces entries of a running brick by those of another one, with their GFIDs. No other code
 * overwrites or removes content of a brick in a repair. A GFID is GlusterFS's id of an entry, and has a link in
 * `.glusterfs`. The source's entries are unpacked in a staging directory (`stage`), and then moved into place.
 *
 * Invariants:
 * - A copy that fails its content check never replaces one that passes, whoever asks for it.
 * - Everything that is removed was first copied to `.glusterfs/krillmanager-damaged`.
 * - A name appears only with its whole content. An interrupted run is repaired by the next one.
 */
import { createReadStream, existsSync } from 'node:fs';
import {
  chmod,
  copyFile,
  lchown,
  link,
  lstat,
  mkdir,
  open,
  readlink,
  rename,
  rm,
  symlink,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { hourMs, onVolume } from '@krillmanager/core';
import {
  orWhenMissing,
  runCommand,
  runTar,
  syncFileSystem,
  timeInName,
  withoutLinks,
} from '@krillmanager/host';
import {
  damagedDirOf,
  directoryLinkTarget,
  gfidLinkOf,
  metaDirOf,
  tarAttributes,
} from '../brick-layout.ts';
import { checkContent } from '../check-content.ts';
import { hasContentCheck } from '../name-kinds.ts';
import { listGfids } from '../read-gfids.ts';
import { synchronousDirectories } from '../synchronous-directories.ts';

export interface Replacement {
  readonly path: string;
  /** The GFID that this brick has there; null for none. If it has another by now, the entry is skipped. */
  readonly found: string | null;
  /** What the source has there; null for nothing. */
  readonly wanted: {
    readonly gfid: string;
    readonly isDirectory: boolean;
    /** Without them, a new entry gets those of the source, and an existing one keeps its own. */
    readonly rights?: string | undefined;
  } | null;
}

/** These entries with all below them, as a tar archive. One that is gone meanwhile is left out. */
export function packEntries(paths: readonly string[], brick: string): Readable {
  const archive = new PassThrough();
  const options = ['--hard-dereference', '--ignore-failed-read', '--null', '--files-from=-'];
  withoutLinks(brick, (view) =>
    runTar(['--create', '--file=-', ...tarAttributes, `--directory=${view}`, ...options], {
      input: Readable.from([paths.join('\0')]),
      take: (output) => pipeline(output, archive, { end: false }).finally(() => output.destroy()),
      // A file has changed meanwhile. The next listing shows whether it differs.
      accept: [1],
    }),
  ).then(
    () => archive.end(),
    (error: Error) => archive.destroy(error),
  );
  return archive;
}

interface Source {
  readonly pack: (paths: readonly string[]) => Promise<Readable>;
  /** This brick stores no content. */
  readonly isForArbiter: boolean;
}

export async function replaceEntries(
  brick: string,
  replacements: readonly Replacement[],
  { pack, isForArbiter }: Source,
): Promise<void> {
  const stage = join(metaDirOf(brick), 'krillmanager-repair');
  await rm(stage, { recursive: true, force: true });
  await mkdir(stage, { mode: 0o700 });
  // An unpatched Krill needs this attribute. A rename does not give it, so the copies inherit it here.
  if (await synchronousDirectories(join(brick, onVolume.krill)).isSet())
    await runCommand(['chattr', '+S', stage]);
  const copiedPaths = replacements.filter(needsCopy).map(({ path }) => path);
  // With --ignore-zeros, tar reads its input to the end, which shows that the source has succeeded.
  const extract = ['--extract', '--file=-', '--ignore-zeros'];
  if (copiedPaths.length > 0)
    await runTar([...extract, ...tarAttributes, `--directory=${stage}`], {
      input: await pack(copiedPaths),
    });
  await syncFileSystem(brick);
  const stagedGfids = await listGfids(stage, { trees: copiedPaths });
  const currentGfids = await listGfids(brick, {
    trees: replacements.filter(changesGfid).map(({ path }) => path),
    entries: replacements.flatMap(({ path }) => [path, dirname(path)]),
  });
  // Other programs than Krill may have changed a name on either brick since the listing.
  const dueReplacements = replacements.filter(
    (each) =>
      (currentGfids.get(each.path) ?? null) === each.found &&
      (!needsCopy(each) || stagedGfids.get(each.path) === each.wanted?.gfid),
  );
  const placedPaths = dueReplacements.filter(needsCopy).map(({ path }) => path);
  const stagedTrees = subtrees(stagedGfids, placedPaths);
  // A file that keeps its GFID is overwritten in place. All other entries are removed, and placed anew.
  const rewrittenFiles = dueReplacements.flatMap((each) => {
    const gfidLink = gfidLinkOf(brick, each.found ?? '');
    return needsCopy(each) && !changesGfid(each) && existsSync(gfidLink)
      ? [[each.path, gfidLink] as const]
      : [];
  });
  for (const gfids of isForArbiter ? [] : stagedTrees.values())
    await protectIntactFiles(brick, stage, gfids);
  await keepCopies(brick, dueReplacements);
  for (const [path, gfidLink] of rewrittenFiles) {
    stagedTrees.delete(path);
    if (!isForArbiter) await orWhenMissing(undefined, overwrite(gfidLink, join(stage, path)));
  }
  for (const each of dueReplacements.filter(changesGfid)) await unlinkMislabelled(brick, each);
  // All removals come first: after a lost rename, a GFID moves from one name to another.
  const removedPaths = dueReplacements.filter(changesGfid).map(({ path }) => path);
  for (const [path, gfids] of subtrees(currentGfids, removedPaths))
    await removeEntry(brick, path, gfids, currentGfids);
  for (const [path, gfids] of stagedTrees) {
    const parentGfid = currentGfids.get(dirname(path));
    if (parentGfid === undefined) continue;
    gfids.set(dirname(path), parentGfid);
    await placeEntry({ brick, stage, isForArbiter }, path, gfids);
  }
  for (const { path, wanted } of dueReplacements)
    if (wanted?.rights !== undefined)
      await orWhenMissing(undefined, setRights(join(brick, path), wanted.rights));
  await syncFileSystem(brick);
  await rm(stage, { recursive: true });
}

const changesGfid = ({ found, wanted }: Replacement): boolean => found !== (wanted?.gfid ?? null);

/** A directory with the right GFID differs only in its rights. */
const needsCopy = (each: Replacement): boolean =>
  each.wanted !== null && (changesGfid(each) || !each.wanted.isDirectory);

/** For each of these paths, the GFIDs at and below it. */
function subtrees(gfids: ReadonlyMap<string, string>, tops: readonly string[]) {
  const trees = new Map(tops.map((top) => [top, new Map<string, string>()]));
  for (const [path, gfid] of gfids)
    for (let top = path; top !== '.'; top = dirname(top)) trees.get(top)?.set(path, gfid);
  return trees;
}

/**
 * If this brick has an intact copy of a damaged file that it is to get, it keeps that content.
 * @throws Error if a damaged file would replace another version that is intact
 */
async function protectIntactFiles(brick: string, stage: string, stagedGfids: Gfids): Promise<void> {
  for (const [path, gfid] of stagedGfids) {
    const [staged, ownCopy] = [join(stage, path), gfidLinkOf(brick, gfid)];
    if (!hasContentCheck(path) || (await checkContent(path, staged)) === 'intact') continue;
    if ((await checkContent(path, ownCopy)) === 'intact') await copyFile(ownCopy, staged);
    else if ((await checkContent(path, join(brick, path))) === 'intact')
      throw new Error(`the other brick's ${path} is damaged, so this intact one stays`);
  }
}

/** Writes through the GFID link, because Krill may give the name to a newer file meanwhile. All hard links follow. */
async function overwrite(gfidLink: string, staged: string): Promise<void> {
  await using file = await open(gfidLink, 'r+');
  // Not emptied first: a crash must not destroy content that is written again unchanged.
  await writeFile(file, createReadStream(staged));
  await file.truncate((await lstat(staged)).size);
}

/** If a file's attribute with its GFID is damaged, the link of the right GFID would bring that inode back. */
async function unlinkMislabelled(brick: string, { path, wanted }: Replacement): Promise<void> {
  if (wanted === null) return;
  const gfidLink = gfidLinkOf(brick, wanted.gfid);
  const [statsByName, statsByGfid] = await Promise.all(
    [join(brick, path), gfidLink].map((file) => orWhenMissing(null, lstat(file, { bigint: true }))),
  );
  if (statsByName && statsByName.ino === statsByGfid?.ino) await rm(gfidLink);
}

/** Saves the entries that will be replaced. They are copied and not moved, because a file may have other hard links. */
async function keepCopies(brick: string, replacements: readonly Replacement[]): Promise<void> {
  const paths = replacements
    .filter((each) => each.found !== null && (changesGfid(each) || needsCopy(each)))
    .map(({ path }) => path);
  if (paths.length === 0) return;
  await mkdir(damagedDirOf(brick), { recursive: true, mode: 0o700 });
  const directory = join(damagedDirOf(brick), `repair.${timeInName(new Date())}`);
  await mkdir(directory, { recursive: true });
  const script = 'cd "$1" && xargs -0 cp -RPp --parents --backup=numbered -t "$2" --';
  await runCommand(['sh', '-c', script, 'sh', brick, directory], {
    input: paths.join('\0'),
    timeoutMs: hourMs,
  });
  await syncFileSystem(brick);
}

type Gfids = ReadonlyMap<string, string>;

async function removeEntry(
  brick: string,
  top: string,
  gfids: Gfids,
  brickGfids: Gfids,
): Promise<void> {
  await rm(join(brick, top), { recursive: true, force: true });
  for (const [path, gfid] of gfids) {
    const gfidLink = gfidLinkOf(brick, gfid);
    const stats = await orWhenMissing(null, lstat(gfidLink));
    // The link of a file stays for its other names, and that of a directory if it leads elsewhere.
    const target = stats?.isSymbolicLink() ? await readlink(gfidLink) : '';
    const isUnused = target.startsWith('../../')
      ? target === directoryLinkTarget(brickGfids.get(dirname(path)) ?? '', path)
      : stats?.nlink === 1;
    if (isUnused) await rm(gfidLink, { force: true });
  }
}

/** @param gfids of the staged entries, and of their parent in the brick */
async function placeEntry(
  { brick, stage, isForArbiter }: { brick: string; stage: string; isForArbiter: boolean },
  top: string,
  gfids: Gfids,
): Promise<void> {
  const directories: (readonly [gfidLink: string, target: string])[] = [];
  for (const [path, gfid] of gfids) {
    if (path === dirname(top)) continue;
    const [staged, gfidLink] = [join(stage, path), gfidLinkOf(brick, gfid)];
    await mkdir(dirname(gfidLink), { recursive: true, mode: 0o700 });
    const stats = await lstat(staged);
    if (isForArbiter && stats.isFile()) await truncate(staged);
    if (stats.isDirectory())
      directories.push([gfidLink, directoryLinkTarget(gfids.get(dirname(path)) ?? '', path)]);
    else await linkFile(staged, gfidLink, stats.isFile());
  }
  const linkDirectories = async (): Promise<void> => {
    for (const [gfidLink, target] of directories) {
      if ((await orWhenMissing(null, readlink(gfidLink))) === target) continue;
      await rm(gfidLink, { force: true });
      await symlink(target, gfidLink);
    }
  };
  await linkDirectories();
  await rename(join(stage, top), join(brick, top));
  // The brick's process removes such a link if it finds it before its target.
  await linkDirectories();
}

/** A GFID has one inode. If the brick has it, that inode stays, and gets the content. */
async function linkFile(staged: string, gfidLink: string, hasContent: boolean): Promise<void> {
  const existingStats = await orWhenMissing(null, lstat(gfidLink));
  if (existingStats === null) return link(staged, gfidLink);
  if (hasContent) await overwrite(gfidLink, staged);
  await rm(staged);
  await link(gfidLink, staged);
}

async function setRights(path: string, rights: string): Promise<void> {
  const [mode = '', uid, gid] = rights.split(':');
  await lchown(path, Number(uid), Number(gid));
  if (!(await lstat(path)).isSymbolicLink()) await chmod(path, Number.parseInt(mode, 8));
}
