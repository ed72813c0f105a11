import type { StatusJson } from '../harness/cluster.ts';
import { waitingCode } from './readmissions.ts';

/** A command that `status` recommends. */
export interface Remedy {
  readonly line: string;
  /** The node on which it has to run. Any manager if absent. */
  readonly ip?: string;
}

/** Commands that lose nothing. The drill's faults never need `restore` or `recover`. */
const usualPattern =
  /"(krillmanager (?:--slave-ips=\S+ )?(?:init|start|restart|accept|undrain|backup(?=" on this))[^"]*)"/;
const decisionPattern = /"(krillmanager compare-copies[^"]*)"/;

/** The command of `survivors-differ`: the product has left a repair to the operator. */
export const isDecision = (line: string): boolean => line.startsWith('krillmanager compare-copies');

/** @param hasAbsent a list of servers could then remove the absent one */
export function remediesIn(status: StatusJson, hasAbsent: boolean): readonly Remedy[] {
  // `followReadmission` decides about that fault's `undrain`.
  return problemsIn(status, waitingCode)
    .flatMap((problem) => {
      const isUndecided = status.faults?.some(
        ({ code, todo }) => code === 'survivors-differ' && problem.endsWith(todo),
      );
      const [, line] =
        (hasAbsent && isUndecided ? decisionPattern : usualPattern).exec(problem) ?? [];
      if (line === undefined) return [];
      const isLocal = problem.includes(`"${line}" on this node`);
      const ip = isLocal && /^[\d.]+/.exec(problem)?.[0];
      return { line: line.replace('ADDRESS', chosenBrick(problem)), ...(ip && { ip }) };
    })
    .filter(({ line }) => !(hasAbsent && line.includes('--slave-ips')));
}

/** As the runbook says: the brick with the most recent file. */
function chosenBrick(problem: string): string {
  const holdings = problem.matchAll(/\. ([\d.]+) has (?:no file|.+? of (\S+Z))/g);
  const [newest] = [...holdings].toSorted(([, , a = ''], [, , b = '']) => b.localeCompare(a));
  return newest?.[1] ?? 'ADDRESS';
}

/** The cluster gets this long to repair a fault itself, before the command is run that `status` names. */
const patienceMs = 45_000;
const confirmationMs = 5000;

/** @returns a function for each status. It gives the remedy that has been recommended for long enough */
export function remedyTimer() {
  let namedSinceMs = new Map<string, number>();
  const tried = new Set<string>();
  // A drained node never comes back by itself, and nothing repairs what needs a decision.
  // But `status` may still ask for a decision that has just been made.
  const waitMs = (line: string): number =>
    line.includes('undrain') || (isDecision(line) && !tried.has(line))
      ? confirmationMs
      : patienceMs;
  return (named: readonly Remedy[], nowMs: number): Remedy | undefined => {
    namedSinceMs = new Map(named.map(({ line }) => [line, namedSinceMs.get(line) ?? nowMs]));
    const due = named.find(({ line }) => nowMs - (namedSinceMs.get(line) ?? nowMs) > waitMs(line));
    if (due === undefined) return;
    namedSinceMs.delete(due.line);
    tried.add(due.line);
    return due;
  };
}

/** Without `--yes`, an `init` refuses every destructive step, such as the removal of the absent node. */
export const confirmed = (line: string, hasAbsent: boolean): string =>
  isDecision(line) || (hasAbsent ? /accept/ : /init|accept/).test(line) ? `${line} --yes` : line;

/** All that keeps the cluster from being healthy, with complete bricks and no drained node. */
export function problemsIn(status: StatusJson | string, exceptCode?: string): readonly string[] {
  if (typeof status === 'string') return [status];
  const { ok, copiesWhole, nodes } = status;
  const faults = status.faults?.filter(({ code }) => code !== exceptCode);
  const drained = nodes.filter(({ notes }) => notes.some((note) => note.startsWith('drained')));
  const told = faults?.map(({ nodes, what, todo }) => `${nodes}: ${what}; ${todo}`) ?? [];
  return [
    ...(ok || told.length > 0 ? told : ['the cluster is unhealthy']),
    ...drained.map(({ ip }) => `${ip} is drained until "krillmanager undrain ${ip}"`),
    ...(copiesWhole ? [] : ['the bricks are not complete']),
  ];
}
