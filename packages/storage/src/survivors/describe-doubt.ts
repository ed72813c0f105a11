import { count } from '@krillmanager/core';
import type { Doubt } from './plan-repair.ts';

const causes: Readonly<Record<Doubt['cause'], string>> = {
  'each-lacks-changes': 'each of them has missed changes that another has',
  'only-absent-has-data': 'only the absent brick has the content of all changes',
  'no-known-cause': 'no missed write and no power cut explains it, so either may be damaged',
  corrupt: 'one of them has corrupted it',
};

/** What `status` says. A doubt that stops Krill comes before a corrupt file. */
export function describeDoubts(doubts: readonly Doubt[]) {
  const doubt = doubts.find(({ cause }) => cause !== 'corrupt') ?? doubts[0];
  if (doubt === undefined) return null;
  const lastResort =
    doubt.best === null
      ? 'If it is lost, see "krillmanager explain survivors-differ"'
      : `If you cannot, run "krillmanager compare-copies --from ${doubt.best}", which says what is lost and asks`;
  return {
    what: `a brick is absent, and the running ones differ in ${count(doubts.length, 'name')}, such as ${doubt.path}: ${causes[doubt.cause]}`,
    todo: `start the absent node. ${lastResort}`,
  };
}
