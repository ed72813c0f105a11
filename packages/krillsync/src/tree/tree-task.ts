import { type Piece, PieceReader } from '@krillmanager/rrdp/piece';
import { type RelinkTask, relinkChangedFiles } from './apply-deltas.ts';
import { type TreeWriter, treeWriter } from './tree-writer.ts';
import type { TaskResult } from './walk-batch.ts';
import { type WalkBatch, walkBatch } from './walk-batch.ts';

export interface NewTree {
  readonly root: string;
  readonly includesHost: boolean;
}

/** A part of the work on a tree. It is plain data, so that any thread can do it. */
export type TreeTask =
  | { readonly kind: 'write'; readonly tree: NewTree; readonly piece: Piece }
  | ({ readonly kind: 'walk' } & WalkBatch)
  | ({ readonly kind: 'relink' } & RelinkTask);

export class TaskRunner {
  readonly #reader = new PieceReader();
  /** Kept for all pieces of a tree, because it knows the directories that exist. */
  #writer: TreeWriter | undefined;

  run(task: TreeTask): TaskResult {
    if (task.kind === 'walk') return walkBatch(task);
    const files =
      task.kind === 'write' ? this.#write(task) : relinkChangedFiles(task, this.#reader);
    return { files, directories: [] };
  }

  #write({ tree, piece }: TreeTask & { kind: 'write' }): number {
    if (this.#writer?.root !== tree.root) {
      this.#writer = treeWriter(tree.root, tree.includesHost);
    }
    const before = this.#writer.objects();
    this.#reader.scan(piece, this.#writer);
    return this.#writer.objects() - before;
  }
}
