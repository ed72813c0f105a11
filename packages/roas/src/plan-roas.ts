import {
  count,
  exitCodes,
  NodeErrors,
  printable,
  resourcesText,
  UserError,
  withinResources,
} from '@krillmanager/core';
import type { CaInfo, RoaUpdate } from '@krillmanager/krill-api';
import { describeRoa, payloadOf, type Roa, roaText, sortRoas } from './roa.ts';
import type { RoaFile } from './roa-rows.ts';

export interface ObservedCa<Payload = Roa> {
  readonly current: readonly Payload[];
  /** Whether its certificates have this prefix, or "AS64496". */
  readonly holds: (resource: string) => boolean;
}

export const holdsOf = ({ resources }: CaInfo): ObservedCa['holds'] =>
  withinResources(resourcesText(resources));

/** By the CA's name. A CA of the file that Krill lacks is absent. */
export type ObservedCas<Payload = Roa> = ReadonlyMap<string, ObservedCa<Payload>>;

/** One call of Krill, which applies all of it or nothing. */
export interface RoaStep {
  readonly kind: 'roas.update';
  readonly ca: string;
  readonly added: readonly Roa[];
  readonly removed: readonly Roa[];
  /** Existing ROAs that only get another comment. */
  readonly commented: readonly Roa[];
}

/** What to do about a wrong row of a file. */
export interface RowRemedies {
  readonly unknownCa: string;
  readonly unheldResource: (ca: string) => string;
}

const maxFindings = 100;

/** @throws NodeErrors (usage) with the first wrong rows, also those that only Krill would refuse */
export function planRoas(
  file: RoaFile,
  observed: ObservedCas,
  remedies: RowRemedies,
): readonly RoaStep[] {
  const wrong = [...file.wrong];
  const steps: RoaStep[] = [];
  for (const [ca, rows] of Map.groupBy(file.rows, (row) => row.ca)) {
    const observedCa = observed.get(ca);
    if (observedCa === undefined) {
      const why = `Krill has no CA ${printable(ca)}: ${remedies.unknownCa}`;
      for (const { line } of rows) wrong.push({ line, why });
      continue;
    }
    const unmatched = new Map(observedCa.current.map((roa) => [roaText(roa), roa]));
    const [added, commented]: [Roa[], Roa[]] = [[], []];
    for (const { line, ...roa } of rows) {
      const current = unmatched.get(roaText(roa));
      unmatched.delete(roaText(roa));
      if (current && (!file.hasComments || current.comment === roa.comment)) continue;
      if (observedCa.holds(roa.prefix)) (current ? commented : added).push(roa);
      else
        wrong.push({
          line,
          why: `CA ${ca} does not hold ${roa.prefix}: ${remedies.unheldResource(ca)}`,
        });
    }
    if (added.length + unmatched.size + commented.length === 0) continue;
    steps.push({
      kind: 'roas.update',
      ca,
      added,
      removed: sortRoas([...unmatched.values()]),
      commented,
    });
  }
  if (wrong.length > 0) throw wrongRows(file.unit, wrong);
  // CAs with fewer removals come first: a ROA that moves should appear in its new CA before it leaves the old one.
  return steps.sort((a, b) => a.removed.length - b.removed.length);
}

export function wrongRows(unit: RoaFile['unit'], wrong: RoaFile['wrong']): NodeErrors {
  const rows =
    wrong.length > maxFindings
      ? `these rows and ${count(wrong.length - maxFindings, 'other')}`
      : 'these rows';
  return new NodeErrors(
    `nothing was changed; correct ${rows}, and run the command again`,
    wrong
      .toSorted((a, b) => a.line - b.line)
      .slice(0, maxFindings)
      .map(
        ({ line, why }) => new UserError(`${unit} ${line}: ${why}`, { exitCode: exitCodes.usage }),
      ),
  );
}

/** Krill changes the comment of a ROA that is added again. */
export const updateOf = ({ added, removed, commented }: RoaStep): RoaUpdate => ({
  added: [...added, ...commented].map((roa) => ({
    ...payloadOf(roa),
    ...(roa.comment && { comment: roa.comment }),
  })),
  removed: removed.map(payloadOf),
});

const stepTitle = ({ ca, added, removed, commented }: RoaStep): string =>
  `CA ${ca}: ${added.length} to add, ${removed.length} to remove, ${commented.length} with another comment`;

const maxNamed = 10;

/** A row that is commented out loses its ROA, so the operator should see what was skipped. */
export function describeComments(lines: readonly number[]): readonly string[] {
  if (lines.length === 0) return [];
  const lineList = `${lines.slice(0, maxNamed).join(', ')}${lines.length > maxNamed ? ', …' : ''}`;
  return [`Skipped as comments: ${count(lines.length, 'line')} (${lineList})`];
}

export const describeStep = (step: RoaStep): readonly string[] => [
  stepTitle(step),
  ...step.added.map((roa) => `  + ${describeRoa(roa)}`),
  ...step.removed.map((roa) => `  - ${describeRoa(roa)}`),
  ...step.commented.map((roa) => `  ~ ${describeRoa(roa)}`),
];
