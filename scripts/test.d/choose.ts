import { allChecks, type CheckName } from './checks.ts';
import { branchPoint, changesSince, commitCount, findCommit } from './git.ts';
import { isForRelease, type Options, Refusal, wrongUsage } from './options.ts';
import { type Proofs, whyAgain } from './proofs.ts';
import { whySelected } from './selects.ts';
import { isInReadme, needsAll, type Suite } from './suites.ts';
import { turnsOf } from './turns.ts';

export interface Chosen extends Suite {
  readonly why: string;
}

export interface Plan {
  readonly checks: readonly CheckName[];
  readonly suites: readonly Chosen[];
  /** Lines about what does not run. */
  readonly skipped: readonly string[];
}

export interface Machine {
  readonly isRoot: boolean;
  readonly hasKrillClone: boolean;
  /** Null if hosts can run. */
  readonly whyNoHosts: string | null;
}

/** Which checks and suites run: by the options, and by what this machine can do. */
export function choose(
  options: Options,
  table: readonly Suite[],
  proofs: Proofs,
  machine: Machine,
): Plan {
  const { scope, named } = options;
  if (named.length > 0) return fitToMachine(byNames(options, table), options, machine);
  const reasonFor = reasons(options, table, proofs, machine);
  const all = table.flatMap((suite) => {
    const why = reasonFor(suite);
    return why === null ? [] : [{ ...suite, why }];
  });
  // `unit` has the files of `manual`. A release remembers each of the two.
  const hasUnit = !isForRelease(options) && all.some(({ name }) => name === 'unit');
  const suites = all.filter(({ name }) => name !== 'manual' || !hasUnit);
  return fitToMachine(
    { checks: scope === 'turn' ? [] : allChecks, suites, skipped: [] },
    options,
    machine,
  );
}

/** @returns a function that says why a suite runs; null if it does not */
function reasons(
  { scope, since }: Options,
  table: readonly Suite[],
  proofs: Proofs,
  machine: Machine,
): (suite: Suite) => string | null {
  switch (scope) {
    case 'readme': {
      const lacksHosts = machine.whyNoHosts !== null;
      return (suite) => {
        if (isInReadme(suite)) return "the README's test command";
        return lacksHosts && suite.replacesCluster ? 'instead of cluster, which needs hosts' : null;
      };
    }
    case 'since': {
      const changes = changesSince(branchPoint(requireCommit(since)));
      return (suite) => whySelected(suite, table, changes);
    }
    case 'turn': {
      const turns = turnsOf(table);
      const count = commitCount(requireCommit('HEAD'));
      if (count === null)
        throw new Refusal('a shallow clone has no turn', 'run git fetch --unshallow', 1);
      const at = count % turns.length;
      return (suite) => (turns[at]?.includes(suite) ? `turn ${at + 1} of ${turns.length}` : null);
    }
    case 'ci':
    case 'all':
    case 'full':
      return (suite) => whyAgain(suite, table, proofs[suite.name], scope === 'full');
  }
}

function requireCommit(name: string): string {
  const commit = findCommit(name);
  if (commit !== null) return commit;
  throw new Refusal(
    `this clone has no commit "${name}"`,
    'see git log, or git fetch --unshallow',
    2,
  );
}

function byNames(options: Options, table: readonly Suite[]): Plan {
  const { named } = options;
  const known = [...allChecks, 'lab', ...table.map(({ name }) => name)];
  const unknown = named.find((name) => !known.includes(name));
  if (unknown !== undefined) throw wrongUsage(`there is no suite "${unknown}"`);
  // "lab" stands for all suites with hosts or a real Krill.
  const isInLab = (suite: Suite): boolean =>
    named.includes('lab') && suite.file !== null && (isForRelease(options) || !needsAll(suite));
  return {
    checks: allChecks.filter((name) => named.includes(name)),
    suites: table
      .filter((suite) => named.includes(suite.name) || isInLab(suite))
      .map((suite) => ({ ...suite, why: 'named' })),
    skipped: [],
  };
}

const krillClone = 'a clone of NLnetLabs/krill (set KRILLMANAGER_KRILL_CLONE to its directory)';

/** Takes out what cannot run here. A run that is asked for proof must not pass without it. */
function fitToMachine(plan: Plan, { scope, named }: Options, machine: Machine): Plan {
  const lacks = (suite: Suite): string | null => {
    if (suite.needs.includes('clone') && !machine.hasKrillClone) return krillClone;
    const reason = suite.needs.includes('hosts') ? machine.whyNoHosts : null;
    if (reason !== null) return `hosts (${reason})`;
    if (suite.needs.includes('root') && !machine.isRoot) return 'root';
    return suite.releases.every(findCommit) ? null : 'the whole history (git fetch --unshallow)';
  };
  const byLack = Map.groupBy(plan.suites, lacks);
  const skipped = [...byLack]
    .filter(([lack]) => lack !== null)
    .map(([lack, suites]) => `for lack of ${lack}: ${suites.map(({ name }) => name).join(' ')}`);
  // CI has no clone of Krill. So only a release, or the suite's name, demands one.
  const maySkip = (lack: string): boolean =>
    lack === krillClone
      ? scope !== 'all' &&
        scope !== 'full' &&
        !byLack.get(lack)?.some(({ name }) => named.includes(name))
      : named.length === 0 && (scope === 'readme' || scope === 'since');
  if ([...byLack.keys()].some((lack) => lack !== null && !maySkip(lack))) {
    const remedy = 'scripts/test without options runs what this machine can run';
    throw new Refusal(`suites cannot run here, ${skipped.join('; ')}`, remedy, 1);
  }
  return { ...plan, suites: byLack.get(null) ?? [], skipped };
}
