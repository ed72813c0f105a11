import { mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { Cutter, type Piece } from '@krillmanager/rrdp/piece';
import { PublishFinder } from '@krillmanager/rrdp/publish-finder';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { chunksOf } from '@krillmanager/rrdp/scan-file';
import type { Observer } from '../update/stage-files.ts';
import type { ThreadPool } from './thread-pool.ts';
import type { NewTree } from './tree-task.ts';
import type { TaskResult } from './walk-batch.ts';
import { setDirectoryTimes } from './walk-tree.ts';

type SnapshotFile = Pick<Piece, 'file' | 'what'> & { readonly promised: Version };

export type SnapshotTree = ReturnType<typeof snapshotTree>;

/**
 * Writes a snapshot's objects as files, with several threads, while the snapshot itself is still
 * being copied. The snapshot is divided between elements. If all pieces are valid, the whole
 * document is. If one is not, the snapshot has to be read sequentially to find the fault.
 *
 * @param tree must not exist yet.
 */
export function snapshotTree(pool: ThreadPool, tree: NewTree, snapshot: SnapshotFile) {
  const cutter = new Cutter(pool.limits.pieceBytes);
  const pieces: Promise<TaskResult>[] = [];
  let size = 0;
  /** Whether the snapshot is large enough for threads. If not, nothing is written. */
  const isLarge = (): boolean => size >= pool.limits.snapshotBytes;

  const write = (from: number, to: number, isLast: boolean): void => {
    const piece: Piece = { ...snapshot, kind: 'snapshot', from, to, isLast };
    const written = pool.run({ kind: 'write', tree, piece });
    // The promise is awaited at the end, so an earlier rejection must not count as unhandled.
    written.catch(() => {});
    pieces.push(written);
  };

  const observer: Observer = {
    publish: (at) => cutter.mark(at),
    written: (writtenBytes) => {
      size = writtenBytes;
      if (!isLarge()) return;
      if (pieces.length === 0) mkdirSync(tree.root, { recursive: true, mode: 0o755 });
      for (const [from, to] of cutter.take(size)) write(from, to, false);
    },
  };

  return {
    ...observer,
    isLarge,
    discard: async (): Promise<void> => {
      await pool.dismiss();
      await rm(tree.root, { recursive: true, force: true });
    },
    /** Must be called once the snapshot is complete. @returns the number of files. */
    finish: async (): Promise<number> => {
      write(cutter.rest, size, true);
      await Promise.all(pieces);
      return setDirectoryTimes(tree.root, pool);
    },
    readAll: async (stop: AbortSignal): Promise<void> => {
      const finder = new PublishFinder(observer.publish);
      let readBytes = 0;
      for await (const chunk of chunksOf(snapshot.file, stop)) {
        readBytes += chunk.length;
        finder.write(chunk);
        observer.written(readBytes);
      }
    },
  };
}
