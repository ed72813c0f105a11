import { hash } from 'node:crypto';
import { fstatSync, lstatSync, readFileSync, unlinkSync } from 'node:fs';
import type { Piece, PieceReader } from '@krillmanager/rrdp/piece';
import type { ObjectSink } from '@krillmanager/rrdp/scan-objects';
import { SourceError } from '@krillmanager/rrdp/source-error';
import { type RsyncUri, showUri } from '@krillmanager/rrdp/uri';
import { noLinkNoWait, withFile } from '@krillmanager/rrdp/with-file';
import { unlessCode } from '../krillsync-error.ts';
import { PathTaken, parentMaker, touchedDirectories, treePath, treeWriter } from './tree-writer.ts';
import { linkFile } from './walk-batch.ts';

/** A delta does not fit the tree, so one of them is wrong. The snapshot is used instead. */
export class DeltaMismatch extends SourceError {}

/** With more changes, the snapshot is as fast and needs less memory. */
const maxChangedPaths = 200_000;

/**
 * Applies deltas to a tree that is not served yet (RFC 8182, 3.4.2). Its files may be hard links to
 * files in live trees. So they are never written, but removed and created again.
 *
 * @param originalCount number of files in the tree.
 */
export function deltaApplier(root: string, includesHost: boolean, originalCount: number) {
  const writer = treeWriter(root, includesHost);
  const directories = touchedDirectories(root);
  const withdrawnPaths = new Set<string>();
  let removedCount = 0;

  const remove = ({ text }: RsyncUri, path: string, expectedHash: string): void => {
    const file = `${root}/${path}`;
    const actualHash = hashOf(file);
    if (actualHash !== expectedHash) {
      const problem = actualHash === undefined ? 'is not there' : `has hash ${actualHash}`;
      throw new DeltaMismatch(`${showUri(text)} ${problem}, the delta expects ${expectedHash}`);
    }
    unlinkSync(file);
    removedCount += 1;
  };

  const touch = (path: string): void => {
    directories.touchAbove(path);
    if (directories.count() + withdrawnPaths.size <= maxChangedPaths) return;
    throw new DeltaMismatch(`the deltas change more than ${maxChangedPaths} places`);
  };

  return {
    publish(uri: RsyncUri, content: Buffer, replaces: string | undefined): void {
      const path = treePath(uri, includesHost);
      if (replaces !== undefined) remove(uri, path, replaces);
      try {
        writer.publish(uri, content);
      } catch (error) {
        if (!(error instanceof SourceError)) throw error;
        const isTaken = error instanceof PathTaken;
        const clash = `${showUri(uri.text)} is published as new, but exists already`;
        throw new DeltaMismatch(isTaken ? clash : error.message);
      }
      withdrawnPaths.delete(path);
      touch(path);
    },
    withdraw(uri: RsyncUri, expectedHash: string): void {
      const path = treePath(uri, includesHost);
      remove(uri, path, expectedHash);
      withdrawnPaths.add(path);
      touch(path);
    },
    /** Completes the directories. @returns the number of files. */
    finish(): number {
      directories.finish();
      return originalCount - removedCount + writer.objects();
    },
  };
}

const hashOf = (path: string): string | undefined =>
  unlessCode(['ENOENT', 'ENOTDIR', 'EISDIR', 'ELOOP'], () =>
    withFile(path, noLinkNoWait, (fd) =>
      fstatSync(fd).isFile() ? hash('sha256', readFileSync(fd)) : undefined,
    ),
  );

/** A tree, the model that it should become equal to, and the complete deltas between them. */
export interface RelinkTask {
  readonly tree: string;
  readonly model: string;
  readonly includesHost: boolean;
  readonly deltas: readonly Piece[];
}

/** Also if a parent of the path is a file. */
const absentCodes = ['ENOENT', 'ENOTDIR', 'EISDIR'];

/**
 * Replaces all files that the deltas change by hard links to the model's files. The tree must not
 * be served. No content is written. The deltas are known to be right, because the model was made
 * with them.
 *
 * @returns the change in the number of files.
 */
export function relinkChangedFiles(
  { tree, model, includesHost, deltas }: RelinkTask,
  reader: PieceReader,
): number {
  const changedPaths = new Set<string>();
  const sink: ObjectSink = {
    publish: (uri) => changedPaths.add(treePath(uri, includesHost)),
    withdraw: (uri) => changedPaths.add(treePath(uri, includesHost)),
  };
  for (const delta of deltas) reader.scan(delta, sink);
  const directories = touchedDirectories(tree);
  let files = 0;
  for (const path of changedPaths) {
    directories.touchAbove(path);
    unlessCode(absentCodes, () => {
      unlinkSync(`${tree}/${path}`);
      files -= 1;
    });
  }
  // An empty directory may have the path of a new file.
  directories.finish();
  const makeParents = parentMaker(tree);
  for (const path of changedPaths) {
    const from = `${model}/${path}`;
    if (!unlessCode(absentCodes, () => lstatSync(from).isFile())) continue;
    makeParents(path);
    linkFile(from, `${tree}/${path}`);
    files += 1;
  }
  directories.finish();
  return files;
}
