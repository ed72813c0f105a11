import { printable, resourcesText, withinResources } from '@krillmanager/core';
import type { CaInfo, RoaUpdate } from '@krillmanager/krill-api';
import { wrongRows } from './ca-file.ts';
import { describeRoa, payloadOf, type Roa, roaText, sortRoas } from './roa.ts';
import type { RoaFile } from './roa-file.ts';
import { withoutControls } from './spreadsheet-text.ts';

export interface ObservedCa<Payload = Roa> {
  readonly current: readonly Payload[];
  /** Whether its certificates have this prefix, or "AS64496". */
  readonly holds: (resource: string) => boolean;
}

export const holdsOf = ({ resources }: CaInfo): ObservedCa['holds'] =>
  withinResources(resourcesText(resources));

/** Krill publishes a ROA only while the CA holds its prefix. */
export const heldRoas = ({ current, holds }: ObservedCa): readonly Roa[] =>
  current.filter(({ prefix }) => holds(prefix));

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

export const unknownCa = (ca: string, remedies: RowRemedies): string =>
  `Krill has no CA ${printable(ca)}: ${remedies.unknownCa}`;

/** @throws NodeErrors (usage) with the first wrong rows, also those that only Krill would refuse */
export function planRoas(
  file: RoaFile,
  observed: ObservedCas,
  remedies: RowRemedies,
): readonly RoaStep[] {
  const wrong = [...file.wrong];
  const steps: RoaStep[] = [];
  const rowsByCa = Map.groupBy(file.rows, ({ ca }) => ca);
  for (const [ca, firstLine] of file.cas) {
    const observedCa = observed.get(ca);
    if (observedCa === undefined) {
      wrong.push({ line: firstLine, why: unknownCa(ca, remedies) });
      continue;
    }
    const unmatched = new Map(observedCa.current.map((roa) => [roaText(roa), roa]));
    const [added, commented]: [Roa[], Roa[]] = [[], []];
    for (const { line, ...roa } of rowsByCa.get(ca) ?? []) {
      const current = unmatched.get(roaText(roa));
      unmatched.delete(roaText(roa));
      if (current && (!file.hasComments || hasSameComment(current, roa))) continue;
      const isHeld = observedCa.holds(roa.prefix);
      // Krill would refuse the new comment. `apply` reports such a ROA at its end, so it blocks nothing.
      if (current && !isHeld) continue;
      const why = isHeld
        ? whyWrongComment(roa)
        : `CA ${ca} does not hold ${roa.prefix}: ${remedies.unheldResource(ca)}`;
      if (why === null) (current ? commented : added).push(roa);
      else wrong.push({ line, why });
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

/** An export has spaces in place of control characters, and must still equal Krill. */
const hasSameComment = (current: Roa, { comment }: Roa): boolean =>
  current.comment === comment || withoutControls(current.comment) === comment;

/** As in Krill's patch `short-comments`. */
const maxCommentLength = 500;

function whyWrongComment({ comment }: Roa): string | null {
  if (!Iterator.from(comment).drop(maxCommentLength).next().done)
    return `its comment has more than ${maxCommentLength} characters`;
  if (comment === withoutControls(comment)) return null;
  return 'its comment has a control character, such as a line break or a tab';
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

export const describeStep = (step: RoaStep): readonly string[] => [
  stepTitle(step),
  ...step.added.map((roa) => `  + ${describeRoa(roa)}`),
  ...step.removed.map((roa) => `  - ${describeRoa(roa)}`),
  ...step.commented.map((roa) => `  ~ ${describeRoa(roa)}`),
];
