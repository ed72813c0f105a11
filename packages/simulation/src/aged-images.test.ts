import { expect, test } from '@jest/globals';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const [ip] = addresses(1);
const images = {
  refreshed: '2016-01-01',
  packages: { nginx: '1.26-1', rsync: '3.6.0-1' },
  replacedPins: { rsync: '3.5.0-1', libunistring2: '1.0-2' },
};
const replace: Conditions['replace'] = ({ release }) => ({
  release: async (directory) => ({ ...(await release(directory)), ...images }),
});

test('old images are only a note: the cluster is healthy, and cron gets no mail', async () => {
  const world = await formedWorld(1);
  expect(await krillmanager(world, ip, 'status --json', { replace })).toMatchObject({
    code: 0,
    json: { ok: true, notes: [expect.stringContaining("lack Debian's security fixes")] },
  });
  expect(await krillmanager(world, ip, 'status --quiet', { replace })).toMatchObject({
    code: 0,
    stdout: '',
  });
});

test('version tells which pins the build could not follow', async () => {
  const world = await formedWorld(1);
  const { stdout } = await krillmanager(world, ip, 'version', { replace });
  expect(stdout.split('\n').slice(-4, -1)).toEqual([
    '  nginx 1.26-1',
    '  rsync 3.6.0-1 (Debian no longer offered the pinned 3.5.0-1)',
    '  libunistring2 is missing (Debian no longer offered the pinned 1.0-2)',
  ]);
  expect((await krillmanager(world, ip, 'version --json', { replace })).json).toMatchObject(images);
});
