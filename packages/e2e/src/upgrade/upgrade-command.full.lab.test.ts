import { expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { killCommand } from '../harness/kill-command.ts';
import { clusterToUpgrade } from './upgraded-cluster.ts';

jest.setTimeout(20 * minuteMs);

const place = { dir: '/var/tmp/krillmanager-lab-releases', net: '10.87.0', net6: 'fd87::' };
const { cluster, releases, upgrade, give, undisturbed } = clusterToUpgrade(place);
const { lab } = cluster;

/** The second server installs the release. */
const halfway = { said: '"event":"done".*"release.change"', seconds: 5 };

test('a release comes to all servers, though the command is killed in its middle', async () => {
  const name = await give('99.1.0');
  await undisturbed(async () => {
    await killCommand(
      lab,
      'h1',
      ['krillmanager', 'upgrade', '--json', '/root/new.tar.gz'],
      halfway,
    );
    expect(await upgrade('/root/new.tar.gz')).toMatchObject({ code: 0 });
  });
  expect(await releases()).toEqual([name]);
  expect(JSON.parse(await cluster.init('--dry-run', '--json'))).toMatchObject({ steps: [] });
});
