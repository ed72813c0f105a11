import { SourceError } from '@krillmanager/rrdp/source-error';
import type { Source, SourceFile } from './source.ts';

/**
 * Takes the bytes of snapshots and deltas from a copy that is quicker to read, and that may lack them.
 *
 * Invariant: the source alone gives the notification and each file's time, and the notification's hash proves the copy's bytes.
 */
export function withCopy(source: Source, copy: Source): Source {
  const open = async (path: string): Promise<SourceFile> => {
    await using files = new AsyncDisposableStack();
    const copied = files.use(await copy.open(path));
    const original = files.use(await source.open(path));
    const opened = files.move();
    return {
      ...original,
      chunks: copied.chunks,
      [Symbol.asyncDispose]: () => opened.disposeAsync(),
    };
  };
  return {
    ...source,
    tryEach: (read) =>
      read({ ...source, open }).catch((error: unknown) => {
        if (error instanceof SourceError) return read(source);
        throw error;
      }),
  };
}
