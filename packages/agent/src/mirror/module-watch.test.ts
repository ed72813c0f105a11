import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { usualSettings } from '@krillmanager/core';
import { temporaryDirectory } from '../../../testkit/src/temporary-directory.ts';
import { moduleWatch } from './module-watch.ts';

test.each([
  [['repo'], '', null],
  [[], '', null],
  [['other'], '', /module other,.*set uris.rsyncModule to other/],
  [['members', 'repo'], '', /modules members, repo,.*not serve members.*"\[members\]"/],
  [['members', 'repo'], '# [members]', /not serve members/],
  [['members', 'repo'], 'timeout = 9\r\n [ members ]\r\npath = /publish/rsync/current/', null],
])('a mirror of the modules %j, with rsync.extra %j', async (modules, extra, said) => {
  const state = temporaryDirectory();
  writeFileSync(join(state, 'health.json'), JSON.stringify({ modules }));
  const watch = moduleWatch(state);
  const settings = { ...usualSettings, rsync: { ...usualSettings.rsync, extra } };
  await watch.look({ memory: { settings } });
  rmSync(state, { recursive: true });
  expect(watch.faults.map(({ what, todo }) => `${what}; ${todo}`)).toEqual(
    said === null ? [] : [expect.stringMatching(said)],
  );
});
