/**
 * Finds corruption in the tree, the directory that rsync clients get, by comparing it with an RRDP
 * snapshot. A fault is a message for the operator.
 *
 * Invariant: no file is changed.
 */

import { lstatSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { Notification } from '@krillmanager/rrdp/notification';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { scanFile } from '@krillmanager/rrdp/scan-file';
import { ignoreObjects, type ObjectSink, objectHandler } from '@krillmanager/rrdp/scan-objects';
import { messageOf, unlessCode } from '../krillsync-error.ts';
import {
  findRepeated,
  lastEntries,
  noneRepeated,
  type RepeatedUris,
} from '../rrdp/repeated-uris.ts';
import type { RsyncSetup, Setup } from '../setup.ts';
import { currentTree, versionOf } from '../tree/rsync-directory.ts';
import { singleThread } from '../tree/thread-pool.ts';
import type { NewTree } from '../tree/tree-task.ts';
import { treePath } from '../tree/tree-writer.ts';
import { countFiles, walkTree } from '../tree/walk-tree.ts';
import { readState } from '../update/state.ts';
import { checkHash } from './find-rrdp-faults.ts';

/**
 * The faults of the tree that rsync clients get. The tree may be older on purpose
 * (`--rsync-interval`). Then it is compared with the snapshot of its own serial. If that snapshot
 * does not exist, only the number of files can be compared.
 */
export async function findTreeFaults(
  setup: Setup,
  { dir, includesHost }: RsyncSetup,
  served: Notification,
): Promise<readonly string[]> {
  const name = currentTree(dir);
  if (name === undefined) return [`${join(dir, 'current')} is not there`];
  // `name` is the target of the link "current". It may be absolute if an operator or our
  // predecessor, NLnet Labs' krill-sync, has created the link.
  const tree = { root: resolve(dir, name), includesHost };
  try {
    const version = versionOf(name);
    const isTreeOlder = version?.session === served.session && version.serial < served.serial;
    if (!isTreeOlder) {
      return await compareWithSnapshot(setup, tree, served, served.snapshot.path);
    }
    const path = await findSourceSnapshot(setup, name);
    if (path !== undefined) return await compareWithSnapshot(setup, tree, version, path);
    return await compareFileCount(setup, tree, name);
  } catch (error) {
    return [messageOf(error)];
  }
}

async function compareFileCount(setup: Setup, tree: NewTree, name: string) {
  const treeRecord = readState(setup.stateDir).trees.get(name);
  if (!treeRecord) return [`${tree.root} is not known, so its files cannot be checked`];
  const fileCount = await countFiles(tree.root, singleThread(setup.stop));
  const isComplete = fileCount === treeRecord.objects;
  return isComplete ? [] : [`${tree.root} has ${fileCount} files, but had ${treeRecord.objects}`];
}

/** The snapshot that a tree was made from, as a path below the RRDP directory, if it exists. */
async function findSourceSnapshot(setup: Setup, name: string): Promise<string | undefined> {
  const { trees, files } = readState(setup.stateDir);
  const hash = trees.get(name)?.snapshot;
  if (hash === undefined) return undefined;
  for (const [path, fileRecord] of files) {
    if (fileRecord.hash !== hash) continue;
    const fault = await checkHash(setup, path, hash);
    if (fault === undefined) return path;
  }
  return undefined;
}

/** @param path of a snapshot that has passed its check, below the RRDP directory. */
async function compareWithSnapshot(setup: Setup, tree: NewTree, version: Version, path: string) {
  const faults = await compareEntries(setup, tree, version, path, noneRepeated);
  if (faults.length === 0) return faults;
  // A snapshot may list a URI twice, and then only its last entry counts. Finding those costs
  // another pass, so it is done only after a mismatch.
  const repeatedUris = await findRepeated(join(setup.rrdpDir, path), path, setup.stop);
  return repeatedUris.size > 0 ? compareEntries(setup, tree, version, path, repeatedUris) : faults;
}

/** Checks that the tree has each object of the snapshot at `path`, and nothing else. */
async function compareEntries(
  { stateDir, rrdpDir, stop, progress }: Setup,
  { root, includesHost }: NewTree,
  version: Version,
  path: string,
  repeatedUris: RepeatedUris,
): Promise<readonly string[]> {
  const skippedCount = readState(stateDir).trees.get(basename(root))?.skipped?.count ?? 0;
  /** One for each object that is invalid, or whose file is missing or differs. */
  const faults: string[] = [];
  let objectCount = 0;
  const publish: ObjectSink['publish'] = (uri, content) => {
    objectCount += 1;
    progress?.show(`${objectCount} objects of the tree compared`);
    const file = join(root, treePath(uri, includesHost));
    if (!hasContent(file, content)) faults.push(`${file} is not what is published as ${uri.text}`);
  };
  const onInvalidObject = ({ message }: Error): void => {
    objectCount += 1;
    faults.push(message);
  };
  const sink = lastEntries({ ...ignoreObjects, publish }, repeatedUris);
  const handler = objectHandler('snapshot', path, version, sink, onInvalidObject);
  await scanFile(join(rrdpDir, path), path, handler, stop);
  const { fileCount, specialFileFaults } = await inspectFileTypes(root, stop);
  // Each object that was skipped when the tree was built explains one fault and one missing file.
  // Those alone are not reported, because a repair would skip them again.
  const lacksOnlySkipped =
    faults.length <= skippedCount && fileCount === objectCount - skippedCount;
  if (lacksOnlySkipped) return specialFileFaults;
  if (fileCount !== objectCount) {
    faults.push(`${root} has ${fileCount} files, but ${objectCount} objects are published`);
  }
  return [...faults, ...specialFileFaults];
}

/** Counts regular files. Links and special files are faults: a link could expose other files. */
async function inspectFileTypes(root: string, stop: AbortSignal) {
  let fileCount = 0;
  const specialFileFaults: string[] = [];
  for await (const { directory, entries } of walkTree(root, stop)) {
    for (const entry of entries) {
      if (entry.isFile()) fileCount += 1;
      else if (!entry.isDirectory()) {
        specialFileFaults.push(`${join(directory, entry.name)} is neither a file nor a directory`);
      }
    }
  }
  return { fileCount, specialFileFaults };
}

function hasContent(path: string, content: Buffer): boolean {
  const stats = unlessCode(['ENOENT', 'ENOTDIR'], () => lstatSync(path));
  return (
    stats?.isFile() === true && stats.size === content.length && readFileSync(path).equals(content)
  );
}
