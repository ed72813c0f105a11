import { writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { readPoolPeers } from './read-pool-peers.ts';

test('finds the peers by their names, also beside a record that a power cut has emptied', async () => {
  const records = temporaryDirectory();
  writeFileSync(`${records}/a`, 'uuid=a\nstate=3\nhostname1=192.0.2.9\nhostname2=km-fd00--2\n');
  writeFileSync(`${records}/b`, '');
  writeFileSync(`${records}/c`, 'uuid=c\nstate=3\nhostname1=km-fd00--3\n');
  expect((await readPoolPeers(records)).toSorted()).toEqual(['fd00::2', 'fd00::3']);
});

test('a glusterd that has never run has no peers', async () => {
  expect(await readPoolPeers(`${temporaryDirectory()}/peers`)).toEqual([]);
});
