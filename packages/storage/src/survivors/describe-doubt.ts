import { count } from '@krillmanager/core';
import type { Holding, RepairPlan, UnresolvedDifference } from './plan-repair.ts';

const causes: Readonly<Record<UnresolvedDifference['cause'], string>> = {
  'each-lacks-changes': 'each of them has missed changes that another has',
  'only-absent-has-data': 'only the absent brick has the content of all changes',
  'no-known-cause': 'nothing shows that it was deleted, so a disk may have lost it',
  damaged: 'the newest copy is damaged, and the intact one may be outdated',
  corrupt: 'one of them has corrupted it',
};

/**
 * The text for `status`. A difference that stops Krill comes before a corrupt file. The text recommends
 * no brick: if one were known to have all changes, the repair would have used it.
 */
export function describeDoubts({ doubts, holdings }: Pick<RepairPlan, 'doubts' | 'holdings'>) {
  const doubt = doubts.find(({ cause }) => cause !== 'corrupt') ?? doubts[0];
  if (doubt === undefined) return null;
  const lastResort =
    holdings.length === 0
      ? 'If it is lost, see "krillmanager explain survivors-differ"'
      : 'If you cannot, choose a brick as "krillmanager explain survivors-differ" describes, and run "krillmanager compare-copies --from ADDRESS", which says what is lost and asks';
  const problem = `a brick is absent, and the running ones differ in ${count(doubts.length, 'path')}, such as ${doubt.path}: ${causes[doubt.cause]}`;
  return {
    what: [
      problem,
      ...holdings.map(
        (each) => describeHolding(each) + (each.isUnblamed ? ', and has missed no change' : ''),
      ),
    ].join('. '),
    todo: `start the absent node. ${lastResort}`,
  };
}

const describeHolding = ({ node, fileCount, newest }: Holding): string =>
  newest === null
    ? `${node} has no file that another brick lacks`
    : `${node} has ${count(fileCount, 'file')} that another brick lacks, most recently ${newest.path} of ${new Date(newest.modifiedMs).toISOString()}`;
