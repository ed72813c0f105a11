import { expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { testIfFull } from '@krillmanager/testkit/test-if-full';
import { clusterToUpgrade } from './upgraded-cluster.ts';

jest.setTimeout(20 * minuteMs);

const place = { dir: '/var/tmp/krillmanager-lab-broken', net: '10.99.0', net6: 'fd99::' };
const { releases, upgrade, give, undisturbed } = clusterToUpgrade(place);

// Each has its own version. A server keeps the release that failed, and would install that one again.
test.each([
  { fault: 'agent', version: '99.2.0', cause: /here: \S+ has release \S+ again/ },
  { fault: 'nginx', version: '99.2.1', cause: /here: the services do not work/ },
] as const)('a release with a broken $fault goes by itself', async ({ fault, version, cause }) => {
  const before = await releases();
  const name = await give(version, fault);
  await undisturbed(async () => {
    const { code, stderr } = await upgrade('/root/new.tar.gz');
    expect({ code, stderr }).toEqual({
      code: 1,
      stderr: expect.stringContaining(`release ${name} does not work here`),
    });
    expect(stderr).toMatch(cause);
  });
  expect(await releases()).toEqual(before);
});

// The suite `upgrade` has a rollback, too. This one follows failed upgrades.
testIfFull('the release before comes back on demand', async () => {
  const name = await give('99.3.0');
  const before = await releases();
  expect(await upgrade('/root/new.tar.gz')).toMatchObject({ code: 0 });
  expect(await releases()).toEqual([name]);
  await undisturbed(async () => {
    expect(await upgrade('--rollback')).toMatchObject({ code: 0 });
  });
  expect(await releases()).toEqual(before);
});
