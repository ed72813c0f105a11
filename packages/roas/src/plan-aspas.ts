import type { AspaUpdate } from '@krillmanager/krill-api';
import {
  type AspaChange,
  asnsText,
  type CaAspa,
  describeAspaChange,
  joinAspas,
  missingFrom,
  sortAsns,
} from './aspa.ts';
import type { AspaFile } from './aspa-file.ts';
import { wrongRows } from './ca-file.ts';
import { type ObservedCas, type RowRemedies, unknownCa } from './plan-roas.ts';

/** One call of Krill, which applies all of it or nothing. */
export interface AspaStep {
  readonly kind: 'aspas.update';
  readonly ca: string;
  readonly changes: readonly (AspaChange & { readonly removedProviders: readonly number[] })[];
}

/** @throws NodeErrors (usage) with the first wrong rows, also those that only Krill would refuse */
export function planAspas(
  file: AspaFile,
  observed: ObservedCas<CaAspa>,
  remedies: RowRemedies,
): readonly AspaStep[] {
  const wrong = [...file.wrong];
  const steps: AspaStep[] = [];
  const wantedByCa = Map.groupBy(joinAspas(file.rows), ({ ca }) => ca);
  for (const [ca, firstLine] of file.cas) {
    const observedCa = observed.get(ca);
    if (observedCa === undefined) {
      wrong.push({ line: firstLine, why: unknownCa(ca, remedies) });
      continue;
    }
    const current = new Map(
      observedCa.current.map((aspa) => [aspa.customer, sortAsns(aspa.providers)]),
    );
    const wanted = new Map(wantedByCa.get(ca)?.map((aspa) => [aspa.customer, aspa]));
    const changes = sortAsns(new Set([...current.keys(), ...wanted.keys()])).flatMap((customer) => {
      const row = wanted.get(customer);
      const [before, after] = [current.get(customer) ?? null, row?.providers ?? null];
      if (before?.join() === after?.join()) return [];
      if (row && !observedCa.holds(`AS${customer}`))
        wrong.push({
          line: row.line,
          why: `CA ${ca} does not hold AS${customer}: ${remedies.unheldResource(ca)}`,
        });
      // A removed ASPA makes routes "unknown", not invalid, so it loses no provider. The filter drops AS0.
      const removedProviders = after === null ? [] : missingFrom(after, before).filter(Boolean);
      return { customer, before, after, removedProviders };
    });
    if (changes.length > 0) steps.push({ kind: 'aspas.update', ca, changes });
  }
  if (wrong.length > 0) throw wrongRows(file.unit, wrong);
  return steps;
}

export const aspaUpdateOf = ({ changes }: AspaStep): AspaUpdate => ({
  add_or_replace: changes.flatMap(({ customer, after }) =>
    after ? { customer, providers: after } : [],
  ),
  remove: changes.flatMap(({ customer, after }) => (after ? [] : customer)),
});

export function describeAspaStep({ ca, changes }: AspaStep): readonly string[] {
  const added = changes.filter(({ before }) => before === null).length;
  const removed = changes.filter(({ after }) => after === null).length;
  return [
    `CA ${ca}: ${added} to add, ${removed} to remove, ${changes.length - added - removed} with other providers`,
    ...changes.map((change) => `  ${describeAspaChange(change)}`),
  ];
}

/** Krill's comparison with BGP knows no AS paths. So these warnings say what a change can do, not what it will. */
export const warnOfProviders = ({ changes }: AspaStep): readonly string[] =>
  changes.flatMap(({ customer, before, after, removedProviders }) => {
    if (removedProviders.length > 0)
      return `AS${customer} loses the provider ${asnsText(removedProviders)}: routes that still pass that way become ASPA-invalid`;
    if (before === null)
      return `AS${customer} gets its first ASPA: routes through any provider that it does not list become ASPA-invalid`;
    return after === null ? `AS${customer} loses its ASPA, and so its protection from leaks` : [];
  });
