import type { LogQuery, LogStream } from '../log-entry.ts';

/** The last `count` lines. It stores none, but reads the log twice. */
export async function* lastOf<T>(
  read: () => AsyncIterable<readonly T[]>,
  count: number,
): AsyncGenerator<readonly T[]> {
  let linesToSkip = -count;
  for await (const lines of read()) linesToSkip += lines.length;
  for await (const lines of read()) {
    if (linesToSkip < lines.length) yield lines.slice(Math.max(0, linesToSkip));
    linesToSkip -= lines.length;
  }
}

/** The last `count` lines of a log that can be read only once. It stores these lines. */
export async function* keepLast<T>(
  log: AsyncIterable<readonly T[]>,
  count: number,
): AsyncGenerator<readonly T[]> {
  const batches: (readonly T[])[] = [];
  let length = 0;
  for await (const lines of log) {
    batches.push(lines);
    length += lines.length;
    while (length - (batches[0]?.length ?? 0) >= count && batches.length > 0) {
      length -= batches.shift()?.length ?? 0;
    }
  }
  for (const lines of batches) {
    yield lines.slice(Math.max(0, length - count));
    length -= lines.length;
  }
}

/** Drops the lines outside the requested time. Times compare as text: '' sorts before all, and 'Z' after all. */
export function withinTime(
  log: LogStream,
  { since, until }: Pick<LogQuery, 'since' | 'until'>,
): LogStream {
  return since === null && until === null ? log : filtered(log, since ?? '', until ?? 'Z');
}

async function* filtered(log: LogStream, since: string, until: string): LogStream {
  for await (const entries of log) {
    const inRange = entries.filter(({ at }) => at >= since && at < until);
    if (inRange.length > 0) yield inRange;
  }
}

/** Combines several writers for one reader. Each writer waits until its item was read. */
export async function* gather<T>(
  write: (give: (item: T) => Promise<void>) => Promise<void>,
): AsyncGenerator<T> {
  const waiting: { readonly item: T; readonly taken: () => void }[] = [];
  let wake = Promise.withResolvers<void>();
  // `written`: the writers have finished. `left`: the reader has stopped, so further items are dropped.
  let state: 'open' | 'written' | 'left' = 'open';
  const give = (item: T): Promise<void> =>
    new Promise((taken) => {
      if (state === 'left') return taken();
      waiting.push({ item, taken });
      wake.resolve();
    });
  const written = write(give).finally(() => {
    if (state === 'open') state = 'written';
    wake.resolve();
  });
  written.catch(() => undefined);
  try {
    while (state === 'open' || waiting.length > 0) {
      const next = waiting.shift();
      if (next === undefined) {
        await wake.promise;
        wake = Promise.withResolvers();
      } else {
        yield next.item;
        next.taken();
      }
    }
    await written;
  } finally {
    state = 'left';
    for (const { taken } of waiting) taken();
  }
}
