import { expect, test } from '@jest/globals';
import { type Ip, parseIp, usualSettings } from '@krillmanager/core';
import { removedBackups } from './removed-backups.ts';

const [removed, self] = ['10.0.0.1', '10.0.0.2'].map(parseIp) as [Ip, Ip];
const backup = (day: number, keyIds = ['K1'], ending = '.tgz') => ({
  file: `/b/backup-2027010${day}-000000${ending}`,
  keyIds,
});
const dayIn = (file: string) => Number(/2027010(\d)/.exec(file)?.[1]);

interface Situation {
  readonly here?: ReturnType<typeof backup>[];
  readonly damagedHere?: number;
  readonly damagedThere?: number;
  readonly isArbiter?: boolean;
  readonly isShare?: boolean;
}

/** Today is day 5. @returns the days of the copied and of the deleted backups, and why others stay */
async function remove({ here = [], damagedHere, damagedThere, isArbiter, isShare }: Situation) {
  const [copied, deleted]: [string[], string[]] = [[], []];
  const confirmed = [backup(1, ['K0', 'K1']), backup(2), backup(5)];
  const { takeFrom } = removedBackups({
    addresses: () => [self],
    clock: { now: () => Date.parse('2027-01-05T12:00Z') },
    isOwnDisk: async () => !isShare,
    listHere: async () => ({ automatic: here, others: [] }),
    // The backup of day 3 has appeared after the operator's confirmation.
    listOn: async () => ({ automatic: [...confirmed, backup(3)], others: [] }),
    deleteOn: async (_node, files) => deleted.push(...files),
    verify: async (file) => {
      if (dayIn(file) === damagedHere) throw new Error('damaged');
    },
    copyFrom: async (_node, file, target) => {
      if (dayIn(file) === damagedThere) throw new Error('damaged');
      expect(target).toBe(
        `/var/backups/krillmanager/backup-2027010${dayIn(file)}-000000.moved.tgz`,
      );
      copied.push(target);
    },
  });
  const storage = { ...usualSettings.storage, ...(isArbiter && { arbiter: self }) };
  const files = confirmed.map(({ file }) => file);
  const reason = await takeFrom(removed, files, { ...usualSettings, storage }, () => {}).catch(
    (error: Error) => error.message,
  );
  return [copied.map(dayIn), deleted.map(dayIn), reason];
}

const all = [1, 2, 5];
test.each<[string, Situation, number[], number[], string | undefined]>([
  ['this server has none', {}, all, all, undefined],
  ['it has a day', { here: [backup(2)] }, [1, 5], all, undefined],
  [
    'it has taken that day from another node',
    { here: [backup(2, ['K1'], '.moved.tgz')] },
    [1, 5],
    all,
    undefined,
  ],
  ['it has today', { here: [backup(5)] }, all, all, undefined],
  ['its backup of a day lacks a former key', { here: [backup(1)] }, all, all, undefined],
  [
    'that backup is incomplete',
    { here: [backup(2, ['K1'], '.incomplete.tgz')] },
    all,
    all,
    undefined,
  ],
  ['that backup is damaged', { here: [backup(2)], damagedHere: 2 }, all, all, undefined],
  ['a copy fails', { damagedThere: 2 }, [1, 5], [1, 5], 'not copied: damaged'],
  [
    'it is the arbiter',
    { isArbiter: true },
    [],
    [],
    'this server is the arbiter, which gets no keys',
  ],
  [
    'its directory is a share',
    { isShare: true },
    [],
    [],
    '/var/backups/krillmanager is on no disk of this server',
  ],
])('no day is lost if %s', async (_what, situation, copied, deleted, reason) => {
  expect(await remove(situation)).toEqual([copied, deleted, reason]);
});
