/** A file in split-brain gives EIO. As a refusal, it makes the agent compare the bricks, which repairs it. */
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { abortAfter, errorCode, unlessAborted } from '@krillmanager/host';
import { preparationMs } from './policy.ts';
import { StartRefusal } from './refusal.ts';

/** @returns null for any other error */
export function unreadableFile(error: unknown) {
  const { path } = Object(error);
  if (errorCode(error) !== 'EIO' || typeof path !== 'string') return null;
  const refusal = new StartRefusal(
    'volume-file-stale',
    `the bricks disagree about ${basename(path)} (I/O error)`,
    {
      todo: 'the agents repair that. If it stays so, see "krillmanager compare-copies"',
    },
  );
  const checkAgain = () =>
    unlessAborted(abortAfter(preparationMs, 'the volume hangs'), readFile(path)).catch(
      (cause: unknown) => {
        if (errorCode(cause) === 'EIO') throw refusal;
      },
    );
  return { refusal, checkAgain };
}
