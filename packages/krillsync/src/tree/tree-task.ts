import { type Piece, PieceReader } from '@krillmanager/rrdp/piece';
import { type Following, followDeltas } from './apply-deltas.ts';
import { type TreeWriter, treeWriter } from './tree-writer.ts';
import { type Share, walkShare } from './walk-tree.ts';

export interface NewTree {
  readonly root: string;
  readonly includesHost: boolean;
}

/** A part of the work on a tree. It is plain data, so that any thread can do it. */
export type TreeTask =
  | { readonly do: 'write'; readonly tree: NewTree; readonly piece: Piece }
  | ({ readonly do: 'walk' } & Share)
  | ({ readonly do: 'follow' } & Following);

export interface TaskResult {
  /** The number of files written, linked or counted, or the change in their number. */
  readonly files: number;
  /** Directories that are left for other tasks. */
  readonly directories: readonly string[];
}

export class TaskRunner {
  readonly #reader = new PieceReader();
  /** Kept for all pieces of a tree, because it knows the directories that exist. */
  #writer: TreeWriter | undefined;

  do(task: TreeTask): TaskResult {
    if (task.do === 'walk') return walkShare(task);
    const files = task.do === 'write' ? this.#write(task) : followDeltas(task, this.#reader);
    return { files, directories: [] };
  }

  #write({ tree, piece }: TreeTask & { do: 'write' }): number {
    if (this.#writer?.root !== tree.root) {
      this.#writer = treeWriter(tree.root, tree.includesHost);
    }
    const before = this.#writer.objects();
    this.#reader.scan(piece, this.#writer);
    return this.#writer.objects() - before;
  }
}
