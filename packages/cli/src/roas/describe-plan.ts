import { count, listNames, printable } from '@krillmanager/core';
import { describeRouteEffect } from '@krillmanager/roas/check-routes';
import type { OfCa, PayloadKind } from '@krillmanager/roas/payload-kinds';
import type { FilePlan } from '@krillmanager/roas/plan-file';

type AnyPlan = FilePlan<OfCa, OfCa>;

/** What --json prints. */
export const planResult = <Payload extends OfCa, Step extends OfCa>(
  plan: FilePlan<Payload, Step>,
) => ({
  version: 1,
  steps: plan.steps,
  ...(plan.routeEffect && { bgp: plan.routeEffect.bgp, routes: plan.routeEffect.routes }),
  removal: plan.removal,
  notes: plan.notes,
  commentLines: plan.file.commentLines,
  skippedCas: [...plan.file.skipped.keys()],
  unlisted: plan.unlisted,
  unpublished: plan.unpublished,
});

export const describeRoutes = ({ routeEffect }: Pick<AnyPlan, 'routeEffect'>): readonly string[] =>
  routeEffect === null ? [] : describeRouteEffect(routeEffect);

const maxNamedLines = 10;

const describeLines = (lines: readonly number[], unit = 'line'): string =>
  `${count(lines.length, unit)} (${lines.slice(0, maxNamedLines).join(', ')}${lines.length > maxNamedLines ? ', …' : ''})`;

/** A row that is commented out or has a misspelt CA loses its ROA, so the operator should see what was skipped. */
export function describeRemarks({
  file,
  notes,
}: Pick<AnyPlan, 'file' | 'notes'>): readonly string[] {
  const { commentLines, skipped, unit } = file;
  return [
    ...(commentLines.length > 0 ? [`Skipped as comments: ${describeLines(commentLines)}`] : []),
    ...[...skipped].map(
      ([ca, lines]) =>
        `! Skipped for CA ${printable(ca)}: ${describeLines(lines, unit === 'line' ? unit : 'row')}`,
    ),
    ...notes.map((note) => `! ${note}`),
  ];
}

export function describeLoss({ lost, of, emptiedCas }: AnyPlan['removal']): string {
  const emptied = emptiedCas.length > 0 ? `, with all ROAs of ${listNames(emptiedCas)}` : '';
  return `relying parties would lose ${lost} of ${of} payloads${emptied}, which is above the hold's limits`;
}

/** Where relying parties get something else than the file says, even after the change. */
export function describeLeftovers<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  { unlisted, unpublished }: FilePlan<Payload, Step>,
): readonly { readonly what: string; readonly rows: readonly string[]; readonly hint: string }[] {
  const leftovers = [
    {
      what: 'Krill keeps these rows, which no version of the file has',
      rows: kind.formatCsv(unlisted).split('\n').slice(1, -1),
      hint: "add them to the file, or remove them in Krill's web interface or with krillc",
    },
    {
      what: `Krill does not publish these ${kind.noun}s, because their CA no longer holds the resource`,
      rows: unpublished.map(({ ca, text }) => `CA ${ca}: ${text}`),
      hint: "ask the CA's parent for the resource, or delete these rows",
    },
  ];
  return leftovers.filter(({ rows }) => rows.length > 0);
}
