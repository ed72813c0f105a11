import { dirname } from 'node:path';
import { finished } from 'node:stream/promises';
import { describeEmptyFiles } from '@krillmanager/core';
import { streamProgram } from '@krillmanager/host';
import { recreatedDirectories, replacedAtUpgrade } from './layout.ts';

const notState = [...recreatedDirectories, replacedAtUpgrade, 'tasks'];

/** Krill reads only the commands after its last snapshot, and does not get past an empty one. */
const newestCommands = 100;

/**
 * Finds the files of Krill's state that are empty. Unpatched Krill leaves such files after a power cut
 * or on a full disk (docs/adr/0031). This skips the older history, because on the volume each file
 * costs a round trip.
 * @returns paths below `data`, sorted; only those found so far if `stopSignal` is aborted
 */
export async function findEmptyFiles(
  data: string,
  stopSignal?: AbortSignal,
): Promise<readonly string[]> {
  // A command's number; 0 for other files, which are always checked.
  const numberOf = (file: string) => Number(/\/command-(\d+)\.json$/.exec(file)?.[1] ?? 0);
  const files = [...Map.groupBy(await listState(data, [], stopSignal), dirname).values()].flatMap(
    (all) => {
      const newest = all.reduce((most, file) => Math.max(most, numberOf(file)), 0);
      return all.filter((file) => numberOf(file) === 0 || numberOf(file) > newest - newestCommands);
    },
  );
  const argv = ['-files0-from', '-', '-maxdepth', '0', '-empty', '-print0'];
  const empty = await find(argv, stopSignal, files.map((file) => `${data}/${file}\0`).join(''));
  return empty.map((path) => path.slice(data.length + 1));
}

async function listState(data: string, tests: readonly string[], stopSignal?: AbortSignal) {
  const skipped = notState.flatMap((name) => ['-path', `${data}/${name}`, '-prune', '-o']);
  const state = ['(', '-name', '*.json', '-o', '-path', `${data}/keys/*`, ')'];
  const argv = [data, ...skipped, '-type', 'f', ...state, ...tests, '-printf', '%P\\0'];
  return (await find(argv, stopSignal)).filter((path) => path.includes('/')).toSorted();
}

/** Runs find(1). A separate process is needed, because the volume may hang. */
async function find(argv: readonly string[], signal?: AbortSignal, input = ''): Promise<string[]> {
  const options = { cwd: '/', input, ...(signal && { cancelSignal: signal }) };
  // find fails if a running Krill removes a file meanwhile. What it has found is still right.
  const { stdout } = streamProgram(['find', ...argv], options);
  const chunks: Buffer[] = [];
  stdout.on('data', (chunk) => chunks.push(chunk)).resume();
  await finished(stdout, { signal }).catch(() => undefined);
  return Buffer.concat(chunks).toString().split('\0').slice(0, -1);
}

/**
 * Why Krill cannot work with this data; null if nothing is known. An empty key does not count,
 * because it may be one that no CA came to use.
 */
export async function findDamage(data: string): Promise<string | null> {
  const empty = (await listState(data, ['-empty'])).filter((file) => !file.startsWith('keys/'));
  return empty.length === 0 ? null : describeEmptyFiles(empty);
}
