import { expect, test } from '@jest/globals';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkKrillReport } from './krill-report.ts';

test('a Krill without a fresh report is not known, once that has lasted', async () => {
  const krill = { runs: false, isFresh: false };
  const tried = tryTasks(checkKrillReport, {
    network: { answers: async () => krill.runs },
    krill: { hasFreshTroubles: async () => krill.isFresh },
  });
  const faultsAfter = async (runs: number, change: Partial<typeof krill>) => {
    Object.assign(krill, change);
    for (let run = 0; run < runs; run += 1) await tried.after(15_000);
    return tried.faults.map(({ code }) => code);
  };
  expect(await faultsAfter(5, {})).toEqual([]);
  expect(await faultsAfter(2, { runs: true })).toEqual([]);
  expect(await faultsAfter(1, {})).toEqual(['krill-unchecked']);
  expect(await faultsAfter(1, { isFresh: true })).toEqual([]);
});
