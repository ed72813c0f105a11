import { dayMs, type Ip, paths } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';
import { readBrickIds } from './own-brick.ts';

/** For each brick, how many milliseconds this node's oldest call to it has been waiting. */
export async function readBrickWaits(): Promise<ReadonlyMap<Ip, number>> {
  // The read itself waits for a slow brick. With a time limit, such hanging processes would pile up.
  const frames = await runCommand(['cat', `${paths.volume}/.meta/frames`], { timeoutMs: dayMs });
  const waits = parseFrames(frames.stdout);
  return new Map([...(await readBrickIds())].map(([ip, id]) => [ip, waits.get(id) ?? 0]));
}

/**
 * Reads the open calls of GlusterFS's client. The newest call gives the current time, because the list
 * includes its own read. A lock is left out: it waits for its holder, which may wait for any brick.
 * @returns the age of the oldest call in milliseconds, by the translator that has to answer it
 */
export function parseFrames(text: string): ReadonlyMap<string, number> {
  const frames = [...text.matchAll(/"Xlator": "([^"]+)",\s*"Creation_time": ([\d.]+),([^}]*)/g)];
  const nowSeconds = frames.reduce((newest, [, , seconds]) => Math.max(newest, Number(seconds)), 0);
  const waits = new Map<string, number>();
  for (const [, translator = '', seconds, fields = ''] of frames) {
    // Skips finished calls, and lock calls, whose names end in "lk" (inodelk, entrylk).
    if (!fields.includes('"Complete": 0') || !/"Wind_to": "[^"]*(?<!lk)"/.test(fields)) continue;
    const waitMs = Math.round(1000 * (nowSeconds - Number(seconds)));
    waits.set(translator, Math.max(waitMs, waits.get(translator) ?? 0));
  }
  return waits;
}
