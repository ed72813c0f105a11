import { expect, test } from '@jest/globals';
import { type ClusterSettings, rootOnly, usualSettings } from '@krillmanager/core';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { deleteOldBackups } from './rotate.ts';

const name = (day: number, hour = 0, ending = '.tgz') =>
  `backup-202701${day}-0${hour}0000${ending}`;
const moved = (day: number) => name(day, 0, '.moved.tgz');

/** Today is day 15, and a node keeps three daily backups. */
test.each([
  ['stays until the own history is full', [moved(10), name(14), name(15)], []],
  [
    'stays for its three days, however many were made today',
    [moved(13), ...[1, 2, 3].map((hour) => name(15, hour))],
    [],
  ],
  [
    'is not pushed out by incomplete ones',
    [moved(10), name(13), name(14), name(15, 0, '.incomplete.tgz')],
    [],
  ],
  ['pushes out no own one', [name(10), moved(13), moved(14), moved(15)], []],
  ['goes in the end', [moved(10), name(13), name(14), name(15)], [moved(10)]],
])("a removed node's backup %s", async (_, names, deleted) => {
  const local = new FakeHostFiles();
  for (const each of names) await local.write(`/b/${each}`, '', rootOnly);
  const ports = {
    local,
    clock: { now: () => Date.parse('2027-01-15T12:00Z') },
    served: { held: async () => null },
    offSite: { clusterOfArchive: async () => 'ours' },
  };
  const backup = { ...usualSettings.backup, directory: '/b', keep: 3, everyHours: 24 };
  await deleteOldBackups(ports, { ...usualSettings, backup } as ClusterSettings, 'ours');
  expect(names.filter((each) => !local.exists(`/b/${each}`))).toEqual(deleted);
});
