import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '../lab.ts';
import { testIfFull } from '../test-if-full.ts';
import { addRoas, expectRoas, sessionAt } from './added-roas.ts';
import { changedRelease } from './changed-release.ts';
import { Cluster } from './cluster.ts';
import { killCommand } from './kill-command.ts';
import { smallTestbed } from './small-testbed.ts';
import { expectUndisturbed } from './undisturbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-releases', net: '10.87.0', net6: 'fd87::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const first = smallTestbed.cas * smallTestbed.roas;

jest.setTimeout(20 * minuteMs);

beforeAll(async () => {
  await cluster.form(hosts);
}, 30 * minuteMs);

afterAll(() => lab.down());

const releases = async (): Promise<readonly string[]> => [
  ...new Set((await cluster.status('h1')).nodes.map(({ release }) => release)),
];

const upgrade = (...words: readonly string[]) =>
  lab.tryExec('h1', ['krillmanager', 'upgrade', ...words], { deadlineMs: 15 * minuteMs });

/** Puts a changed release on the first host. */
async function give(...of: Parameters<typeof changedRelease>): Promise<string> {
  const { name, file } = await changedRelease(...of);
  await lab.push('h1', file, '/root/new.tar.gz');
  rmSync(file);
  return name;
}

let origin = 64990;

/** Clients get all answers meanwhile, and Krill's new ROAs reach them. */
async function undisturbed(work: () => Promise<unknown>): Promise<void> {
  const session = await sessionAt(cluster, 'h1');
  const adding = addRoas(cluster, hosts, origin);
  origin += 1;
  await expectUndisturbed('upgrade', cluster, hosts, work).finally(adding.stop);
  const added = await adding.stop();
  expect(added).not.toEqual([]);
  await cluster.wellAgain();
  await expectRoas(cluster, hosts, { session, first, added });
}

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
