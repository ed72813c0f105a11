import { expect, test } from '@jest/globals';
import { seeded } from '@krillmanager/testkit/random';
import { roundsOf } from '../run-drill.ts';
import { allFaults, dealFaults, faultsFor, faultsNamed, openingRounds } from './deal-faults.ts';
import { lastingFaults } from './lasting-faults.ts';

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
  expect(new Set(lasting.map(([first]) => first))).toEqual(new Set(lastingFaults));
  expect(lasting.filter((round) => round.some(({ name }) => name !== round[0]?.name))).toEqual([]);
});

test('a third of the faults begin before the last one has healed', () => {
  const dealt = dealFaults(allFaults, seeded('a'));
  const faults = Array.from({ length: 300 }, () => dealt.next().value).flat();
  expect(faults.filter(({ isSequel }) => isSequel).length / faults.length).toBeCloseTo(1 / 3, 1);
});

test('only a drill of half an hour has the long stall', () => {
  expect(openingRounds({ among: allFaults, minutes: 29 })).toEqual([]);
  expect(openingRounds({ among: allFaults, minutes: 30 })).toMatchObject([[{ lastsMinutes: 15 }]]);
});

test('each fault has a name of its own', () => {
  expect(new Set(allFaults.map(({ name }) => name)).size).toBe(allFaults.length);
});

test('a single round has the faults that it had in its drill', () => {
  const plan = { among: allFaults, minutes: 60, seed: 1, log: () => undefined };
  const [, , , fourth] = roundsOf(plan);
  expect([...roundsOf({ ...plan, round: 4 })]).toEqual([fourth]);
});
