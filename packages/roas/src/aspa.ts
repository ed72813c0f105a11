import type { AspaDefinition } from '@krillmanager/krill-api';

export interface CaAspa extends AspaDefinition {
  readonly ca: string;
}

export const sortAsns = (asns: Iterable<number>): readonly number[] =>
  [...asns].toSorted((a, b) => a - b);

/** The order does not depend on the locale, so a file in git changes only with the ASPAs. */
export const sortAspas = (aspas: readonly CaAspa[]): readonly CaAspa[] =>
  aspas
    .map(({ ca, customer, providers }) => ({ ca, customer, providers: sortAsns(providers) }))
    .toSorted((a, b) => Number(a.ca > b.ca) - Number(a.ca < b.ca) || a.customer - b.customer);

export const customerKey = ({ ca, customer }: CaAspa): string => `${ca} ${customer}`;

/** Joins the rows of each customer. AS0 says that it has no provider, so any other one displaces it. */
export const joinAspas = <Row extends CaAspa>(rows: readonly Row[]): readonly Row[] =>
  [...Map.groupBy(rows, customerKey).values()].map((group) => {
    const providers = sortAsns(new Set(group.flatMap((row) => row.providers).filter(Boolean)));
    return { ...(group[0] as Row), providers: providers.length > 0 ? providers : [0] };
  });

export const asnsText = (asns: readonly number[]): string =>
  asns.map((asn) => `AS${asn}`).join(', ');

/** The providers before and after a change. Null: the customer has no ASPA at that time. */
export interface AspaChange {
  readonly customer: number;
  readonly before: readonly number[] | null;
  readonly after: readonly number[] | null;
}

export const missingFrom = (list: readonly number[] | null, asns: readonly number[] | null) =>
  sortAsns(new Set(asns).difference(new Set(list)));

export function describeAspaChange({ customer, before, after }: AspaChange): string {
  if (before === null) return `+ AS${customer} => ${asnsText(after ?? [])}`;
  if (after === null) return `- AS${customer} => ${asnsText(before)}`;
  const differences = [
    ...missingFrom(before, after).map((asn) => `+AS${asn}`),
    ...missingFrom(after, before).map((asn) => `-AS${asn}`),
  ];
  return `~ AS${customer} => ${asnsText(after)}  (${differences.join(' ')})`;
}
