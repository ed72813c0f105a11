import { type FSWatcher, watch } from 'node:fs';
import { hintedPolls, readHint } from '../poll-hints.ts';
import type { Source } from './source.ts';

/** Polls the source rarely while the hint, a local file in which another program counts its changes, stays the same. */
export function hintedSource(source: Source, hintFile: string, now = () => performance.now()) {
  const polls = hintedPolls();
  let lastStamp: string | undefined;
  let lastHint: number | undefined;
  let watcher: FSWatcher | undefined;
  let onChange = (): void => {};

  const unwatch = (): void => {
    watcher?.close();
    watcher = undefined;
  };
  const watchHint = (): void => {
    try {
      watcher ??= watch(hintFile, { persistent: false }, (event) => {
        if (event === 'rename') unwatch();
        const hint = readHint(hintFile);
        if (hint !== undefined && hint !== lastHint) onChange();
      }).on('error', unwatch);
    } catch {
      // The hint is then read at each poll interval.
    }
  };

  const stamp = async (path: string): Promise<string> => {
    const [hint, atMs, formerStamp] = [readHint(hintFile), now(), lastStamp];
    if (hint !== undefined) watchHint();
    lastHint = hint;
    if (formerStamp !== undefined && !polls.isDue(hint, atMs)) return formerStamp;
    // After a failure, the next call asks again.
    lastStamp = undefined;
    const newStamp = await source.stamp(path);
    polls.polled(hint, atMs, formerStamp !== undefined && newStamp !== formerStamp);
    lastStamp = newStamp;
    return newStamp;
  };

  return {
    ...source,
    stamp,
    onChange: (listener: () => void): void => {
      onChange = listener;
    },
  } satisfies Source;
}
