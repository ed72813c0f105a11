import { readFile, writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { monotonicMs } from '@krillmanager/host';
import { parseMajority } from './majority.ts';
import { maxShutOutKillMs } from './policy.ts';
import type { Supervision } from './supervision.ts';

/**
 * A shut-out frees the locks of a node at once. But its heartbeats go on, so its supervisor takes the
 * silence of the volume for the loss of another node, and is patient. Call this with the locks held.
 */
export async function awaitShutOutKrill(
  { places, say }: Pick<Supervision, 'places' | 'say'>,
  signal: AbortSignal,
): Promise<void> {
  const record = await readFile(places.majority, 'utf8')
    .then(parseMajority)
    .catch(() => null);
  const remainingMs =
    (record?.shutOutAt ?? Number.NEGATIVE_INFINITY) + maxShutOutKillMs - monotonicMs();
  // A time to come is from before a reboot.
  if (remainingMs <= 0 || remainingMs > maxShutOutKillMs) return;
  const because = 'a node is shut out: waiting until no Krill can run there any more';
  await writeFile(places.waiting, because);
  say(because);
  await pause(remainingMs, undefined, { signal });
}
