import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, test } from '@jest/globals';
import { krillPathsBelow } from '@krillmanager/supervisor/paths';
import { reportKilled } from '@krillmanager/supervisor/records';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { watchKrillKill } from './watch-reports.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});

test.each([
  ['for the first time', false],
  ['once more, with the report of the last time still there', true],
])('the agent notices that Krill was killed %s', async (_when, before) => {
  const killed = join(directory, 'killed');
  const paths = { ...krillPathsBelow('/'), killed };
  if (before) await writeFile(killed, 'long ago');
  let heard = 0;
  const end = watchKrillKill(() => {
    heard += 1;
  }, directory);
  try {
    // A new watcher looks once, and compares later changes with that.
    await waitUntil(() => {
      reportKilled(paths, 'the volume does not answer');
      return heard > 0;
    }, 'a word of its end');
  } finally {
    end();
  }
});
