import { availableParallelism } from 'node:os';
import { getAsset, isSea } from 'node:sea';
import { Worker, type WorkerOptions } from 'node:worker_threads';
import { yieldToEvents } from '@krillmanager/rrdp/yield-to-events';
import { type ThreadLimits, threadLimits } from '../limits.ts';
import { TaskRunner, type TreeTask } from './tree-task.ts';
import type { TaskResult } from './walk-batch.ts';

export interface WorkerPool {
  run(task: TreeTask): Promise<TaskResult>;
}

/** Returns the threads if the setup has some and the tree is large enough for them. */
export const poolFor = (
  { pool, stop }: { readonly pool?: ThreadPool | undefined; readonly stop: AbortSignal },
  objects: number,
): WorkerPool => (pool && objects >= pool.limits.treeObjects ? pool : singleThread(stop));

/** Runs all tasks in this thread. Before each task, other events get their turn. */
export function singleThread(stop: AbortSignal): WorkerPool {
  const runner = new TaskRunner();
  return {
    async run(task) {
      await yieldToEvents(stop);
      return runner.run(task);
    },
  };
}

type PendingTask = PromiseWithResolvers<TaskResult> & { readonly task: TreeTask };

/** Runs synchronous file system calls in threads, because a promise takes longer than a call. */
export class ThreadPool implements WorkerPool {
  readonly limits: ThreadLimits;
  readonly #stop: AbortSignal;
  /** Each thread with its task, if it has one. */
  readonly #threads = new Map<Worker, PendingTask | undefined>();
  readonly #queue: PendingTask[] = [];

  /** The first task starts the threads. They end with `dismiss`, or once `stop` is aborted. */
  constructor(stop: AbortSignal, limits: ThreadLimits = threadLimits) {
    this.#stop = stop;
    this.limits = limits;
    stop.addEventListener('abort', () => void this.dismiss(), { once: true });
  }

  async run(task: TreeTask): Promise<TaskResult> {
    this.#stop.throwIfAborted();
    const threadCount = Math.min(this.#maxThreads(task), availableParallelism());
    while (this.#threads.size < threadCount) this.#start();
    const pendingTask = { task, ...Promise.withResolvers<TaskResult>() };
    this.#queue.push(pendingTask);
    this.#dispatch();
    return pendingTask.promise;
  }

  /** Ends the threads and rejects unfinished tasks. The pool can be used again afterwards. */
  async dismiss(): Promise<void> {
    const reason = this.#stop.reason ?? new Error('the threads were ended');
    const threads = [...this.#threads.keys()];
    const unfinishedTasks = [...this.#threads.values(), ...this.#queue.splice(0)];
    this.#threads.clear();
    for (const pendingTask of unfinishedTasks) pendingTask?.reject(reason);
    await Promise.all(threads.map((thread) => thread.terminate()));
  }

  /** Counting files and relinking changed files take less time than starting a second thread. */
  #maxThreads(task: TreeTask): number {
    if (task.kind === 'write') return this.limits.count;
    return task.kind === 'walk' && task.to ? this.limits.linkCount : 1;
  }

  #start(): void {
    const thread = startThread();
    this.#threads.set(thread, undefined);
    thread.on('message', ({ result, error }: { result?: TaskResult; error?: unknown }) => {
      const pendingTask = this.#threads.get(thread);
      if (!pendingTask) return;
      this.#threads.set(thread, undefined);
      if (result) pendingTask.resolve(result);
      else pendingTask.reject(error);
      this.#dispatch();
    });
    // The thread has ended by itself, e.g. because there is no memory.
    thread.on('error', () => void this.dismiss());
  }

  #dispatch(): void {
    for (const [thread, current] of this.#threads) {
      const next = current ? undefined : this.#queue.shift();
      if (!next) continue;
      this.#threads.set(thread, next);
      thread.postMessage(next.task);
    }
  }
}

const options: WorkerOptions = {
  // Small, because a thread keeps only the current object and names of directories.
  resourceLimits: { maxYoungGenerationSizeMb: 4 },
  // No thread is ended while it has files open.
  trackUnmanagedFds: false,
};

function startThread(): Worker {
  if (isSea()) return new Worker(getAsset('tree-worker.cjs', 'utf8'), { ...options, eval: true });
  return new Worker(new URL('./tree-worker.ts', import.meta.url), options);
}
