import { execFile } from 'node:child_process';
import { describeEmptyFiles } from '@krillmanager/core';
import { madeAgain, replacedAtUpgrade } from './layout.ts';

const notState = [...madeAgain, replacedAtUpgrade, 'tasks'];

/**
 * Finds the files of Krill's state that are empty. Krill as its makers release it leaves such files
 * after a power cut or on a full disk (docs/adr/0031). A process of its own reads the directories,
 * because the volume may hang.
 * @returns paths below `data`, sorted; only those found so far if `wanted` is aborted
 */
export function findEmptyFiles(data: string, wanted?: AbortSignal): Promise<readonly string[]> {
  const skipped = notState.flatMap((name) => ['-path', `${data}/${name}`, '-prune', '-o']);
  const state = ['(', '-name', '*.json', '-o', '-path', `${data}/keys/*`, ')'];
  const argv = [data, ...skipped, '-type', 'f', ...state, '-empty', '-printf', '%P\\0'];
  return new Promise((resolve) => {
    // find fails if a running Krill removes a file meanwhile. What it has found is still right.
    execFile('find', argv, { cwd: '/', ...(wanted && { signal: wanted }) }, (_error, found) =>
      resolve(
        found
          .split('\0')
          .filter((path) => path.includes('/'))
          .toSorted(),
      ),
    );
  });
}

/**
 * Why Krill cannot work with this data; null if nothing is known. An empty key does not count,
 * because it may be one that no CA came to use.
 */
export async function findDamage(data: string): Promise<string | null> {
  const empty = (await findEmptyFiles(data)).filter((file) => !file.startsWith('keys/'));
  return empty.length === 0 ? null : describeEmptyFiles(empty);
}
