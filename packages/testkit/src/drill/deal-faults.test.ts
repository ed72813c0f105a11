import { expect, test } from '@jest/globals';
import { allFaults, dealFaults, faultsFor, faultsNamed } from './deal-faults.ts';
import { lastingFaults } from './lasting-faults.ts';
import { seeded } from './random.ts';

test('a short drill has no lasting fault, unless it was asked for', () => {
  const lastingIn = (plan: { minutes: number; areChosen?: boolean }) =>
    faultsFor({ among: allFaults, ...plan }).filter(({ lastsAt }) => lastsAt);
  expect(lastingIn({ minutes: 3 })).toEqual([]);
  expect(lastingIn({ minutes: 3, areChosen: true })).toEqual(lastingFaults);
  expect(lastingIn({ minutes: 60 })).toEqual(faultsNamed('lasting'));
});

test('a lasting fault meets no other', () => {
  const dealt = dealFaults(allFaults, seeded('a'));
  const rounds = Array.from({ length: 300 }, () => dealt.next().value);
  const lasting = rounds.filter((faults) => faults.some(({ lastsAt }) => lastsAt));
  expect(new Set(lasting.flat())).toEqual(new Set(lastingFaults));
  expect(lasting.filter(({ length }) => length > 1)).toEqual([]);
});

test('each fault has a name of its own', () => {
  expect(new Set(allFaults.map(({ name }) => name)).size).toBe(allFaults.length);
});
