import { cp, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { closeGaps, findDamage } from '@krillmanager/krill-data';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { settingsWith, startLocalKrill, useRealKrill } from './testing/local-krill.ts';

jest.setTimeout(3 * minuteMs);

test('Krill loses the commands after a gap, and only the missing one once the gap is closed', async () => {
  useRealKrill();
  const [settings, directory, ca] = [
    settingsWith({ cas: 1, roas: 1 }),
    temporaryDirectory(),
    'benchmark-0',
  ];
  await using cleanup = new AsyncDisposableStack();
  let krill = await startLocalKrill(settings, directory);
  cleanup.defer(async () => void (await krill.stop()));
  const origins = async () => (await krill.api.roas(ca)).map(({ asn }) => asn).sort();
  await eventually(
    () => origins().catch(() => []),
    ({ length }) => length === 1,
    minuteMs,
  );
  // Krill stores its snapshots soon after each start. No gap before them matters.
  await eventually(
    () => readFile(join(krill.data, 'pubd_objects/0/snapshot.json'), 'utf8'),
    (text) => JSON.parse(text).revision > 0,
    minuteMs,
  );
  for (const asn of [1, 2])
    await krill.api.updateRoas(ca, {
      added: [{ asn, prefix: '10.0.0.0/24', max_length: 24 }],
      removed: [],
    });
  await eventually(
    krill.api.repositoryStats,
    ({ publishers }) => publishers[ca]?.objects === 5,
    minuteMs,
  );
  await krill.stop();
  const { data } = krill;
  expect((await findDamage(data)).gaps).toEqual([]);
  const removeLastButOne = async (store: string, kind: string) => {
    const numbers = (await readdir(join(data, store))).map((name) =>
      Number(/-(\d+)\.json$/.exec(name)?.[1] ?? 0),
    );
    const file = `${store}/${kind}-${Math.max(...numbers) - 1}.json`;
    await rm(join(data, file));
    return file;
  };

  const command = await removeLastButOne(`cas/${ca}`, 'command');
  await cp(data, `${data}.unread`, { recursive: true });
  krill = await startLocalKrill(settings, directory);
  expect(await origins()).toEqual([64_512]);
  await krill.stop();
  expect((await findDamage(data)).gaps).toMatchObject([{ file: command }]);
  await rm(data, { recursive: true });
  await rename(`${data}.unread`, data);

  const changeSet = await removeLastButOne('pubd_objects/0', 'wal');
  const { gaps } = await findDamage(data);
  expect(gaps.map(({ file }) => file)).toEqual([command, changeSet]);
  await closeGaps(data, gaps);
  krill = await startLocalKrill(settings, directory);
  expect(await origins()).toEqual([2, 64_512]);
  expect(Object.keys((await krill.api.repositoryStats()).publishers)).toContain(ca);
});
