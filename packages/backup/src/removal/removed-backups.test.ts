import { expect, test } from '@jest/globals';
import { type Ip, parseIp, usualSettings } from '@krillmanager/core';
import { removedBackups } from './removed-backups.ts';

const [removed, a, b] = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp) as [Ip, Ip, Ip];
const backup = (day: number, keyIds = ['K1'], ending = '.tgz') => ({
  file: `/b/backup-2027010${day}-000000${ending}`,
  keyIds,
});

interface Situation {
  readonly onRemoved?: ReturnType<typeof backup>[];
  readonly made?: ReturnType<typeof backup> | Error;
  readonly storeOfB?: readonly string[];
}

/** @returns the days of the deleted backups, and why others stay */
async function remove({
  onRemoved = [backup(1), backup(2)],
  made = backup(5),
  storeOfB,
}: Situation) {
  let deletedFiles: readonly string[] = [];
  const { deleteOn } = removedBackups({
    listOn: async () => ({ automatic: [...onRemoved, backup(3)], others: [] }),
    deleteOn: async (_node, files) => {
      deletedFiles = files;
    },
    backUp: async () =>
      made instanceof Error ? Promise.reject(made) : { automatic: [backup(4), made], others: [] },
    fetchKeys: async (node, ids) => {
      if (node === a) throw new Error('down');
      const stored = node === b ? storeOfB : ids;
      return new Map(ids.filter((id) => stored?.includes(id)).map((id) => [id, 'key']));
    },
  });
  // The backup of day 3 was made after the operator's confirmation.
  const confirmed = onRemoved.map(({ file }) => file);
  const reason = await deleteOn(removed, confirmed, { ...usualSettings, nodes: [a, b] }).catch(
    (error: Error) => error.message,
  );
  return [deletedFiles.map((file) => Number(file.at(17))), reason];
}

const withFormerKey = [backup(1, ['K0', 'K1']), backup(2)];

test.each<[string, Situation, number[], string | undefined]>([
  ['the new backup has all keys', {}, [1, 2], undefined],
  ['a store has the former key', { onRemoved: withFormerKey, storeOfB: ['K0'] }, [1, 2], undefined],
  [
    'only the removed node has a former key',
    { onRemoved: withFormerKey },
    [2],
    'no remaining node has one former key in them',
  ],
  ['one is newer, by its clock', { onRemoved: [backup(1), backup(6)] }, [1], undefined],
  ['no backup can be made', { made: new Error('disk full') }, [], 'disk full'],
  [
    'the new backup is incomplete',
    { made: backup(5, ['K1'], '.incomplete.tgz') },
    [],
    'this server has no complete backup on its own disk',
  ],
  [
    'the removed node exports its directory to the others',
    { onRemoved: [backup(1), backup(5)] },
    [],
    'it shares that directory with this server',
  ],
])('deleted backups if %s', async (_what, situation, days, reason) => {
  expect(await remove(situation)).toEqual([days, reason]);
});
