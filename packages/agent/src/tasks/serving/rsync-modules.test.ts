import { expect, test } from '@jest/globals';
import { usualSettings } from '@krillmanager/core';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkRsyncModules } from './rsync.ts';

test.each([
  [['repo'], '', null],
  [[], '', null],
  [['other'], '', /module other,.*set uris.rsyncModule to other/],
  [['members', 'repo'], '', /modules members, repo,.*not serve members.*"\[members\]"/],
  [['members', 'repo'], '# [members]', /not serve members/],
  [['members', 'repo'], 'timeout = 9\r\n [ members ]\r\npath = /publish/rsync/current/', null],
])('a mirror of the modules %j, with rsync.extra %j', async (modules, extra, output) => {
  const watch = tryTasks(checkRsyncModules, { served: { health: async () => ({ modules }) } });
  const settings = { ...usualSettings, rsync: { ...usualSettings.rsync, extra } };
  await watch.poll({ role: 'mirror', localState: { settings } });
  expect(watch.faults.map(({ what, todo }) => `${what}; ${todo}`)).toEqual(
    output === null ? [] : [expect.stringMatching(output)],
  );
});
