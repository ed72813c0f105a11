import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { mebibyte, minuteMs } from '@krillmanager/core';

/** Below this growth, collecting is not worth it: it took a third of the agent's processor time. */
const minGrowthBytes = 4 * mebibyte;

/**
 * After a peak of work, V8 keeps free memory for the next one, which may be days away for the
 * agent. Once a minute, this returns free memory to the system (docs/adr/0017).
 * @param minGrowth how many bytes the process must have grown since the last time
 * @returns a function that ends it
 */
export function keepMemorySmall(everyMs = minuteMs, minGrowth = minGrowthBytes): () => void {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as (options: object) => void;
  let rssAfterCollection = 0;
  const timer = setInterval(() => {
    if (process.memoryUsage.rss() - rssAfterCollection < minGrowth) return;
    collect({ type: 'major', execution: 'sync', flavor: 'last-resort' });
    rssAfterCollection = process.memoryUsage.rss();
  }, everyMs);
  timer.unref();
  return () => clearInterval(timer);
}

/** For a long stream. Otherwise V8 lets the agent grow by 200 MB before it frees the sent data. */
export async function withSmallMemory(send: () => Promise<void>): Promise<void> {
  const stopCollecting = keepMemorySmall(100, 16 * mebibyte);
  await send().finally(stopCollecting);
}
