/**
 * Finds the known routes that a change of ROAs would make invalid: those that Krill sees in BGP, and the operator's own.
 *
 * Invariant: Krill only supplies routes. They are judged here, because Krill would consider each CA alone.
 */
import { type Route, routeValidator } from '@krillmanager/audit/origin-validation';
import { listNames } from '@krillmanager/core';
import { type BgpCheck, findAnnouncedRoutes } from './check-bgp.ts';
import { heldRoas, type ObservedCas, type RoaStep } from './plan-roas.ts';
import type { ApplyTarget, Progress } from './ports.ts';
import { type Roa, roaText } from './roa.ts';
import { isAmongRoutes, routeText } from './routes-record.ts';

export interface OwnRoute extends Route {
  /** The change itself has taken it off the list. It may become invalid only with a consent, but may then stay so. */
  readonly isFormer?: true;
}

export interface RouteEffect {
  /** For each CA whose VRPs change. */
  readonly bgp: readonly (BgpCheck & { readonly ca: string })[];
  /** Null without a file of routes. */
  readonly routes: {
    readonly checked: number;
    readonly invalid: readonly Route[];
    readonly stillInvalid: readonly Route[];
  } | null;
  /** The texts of the routes that need a consent, sorted. */
  readonly endangered: readonly string[];
}

interface RoaChange {
  readonly steps: readonly RoaStep[];
  readonly observed: ObservedCas;
  readonly ownRoutes: readonly OwnRoute[] | null;
}

export async function checkRoutes(
  { steps, observed, ownRoutes }: RoaChange,
  target: Pick<ApplyTarget, 'api' | 'clock' | 'comparesWithBgp' | 'ignoredRoutes'>,
  progress: Progress,
): Promise<RouteEffect> {
  const vrpSteps = steps.filter(({ added, removed }) => added.length + removed.length > 0);
  if (vrpSteps.length === 0 && ownRoutes === null) return { bgp: [], routes: null, endangered: [] };
  const judge = routeJudge(vrpSteps, observed);
  const bgp: RouteEffect['bgp'][number][] = [];
  for (const step of vrpSteps) {
    const observedCa = observed.get(step.ca);
    if (observedCa === undefined) continue;
    const { routes, notChecked } = await findAnnouncedRoutes(step, observedCa, target, progress);
    bgp.push({ ca: step.ca, invalid: judge(routes).invalid, notChecked });
  }
  const routes = ownRoutes && { checked: ownRoutes.length, ...judge(ownRoutes) };
  const isIgnored = isAmongRoutes(target.ignoredRoutes);
  const endangered = [
    ...bgp.flatMap(({ invalid }) => invalid).filter((route) => !isIgnored(route)),
    ...(routes?.invalid ?? []),
  ];
  return { bgp, routes, endangered: [...new Set(endangered.map(routeText))].sort() };
}

/** @returns a function that finds, among routes, those that become invalid, and those that stay so */
function routeJudge(steps: readonly RoaStep[], observed: ObservedCas) {
  const keyOf = (roa: Roa): string => `${roa.ca} ${roaText(roa)}`;
  const current = [...observed.values()].flatMap(heldRoas);
  const removedKeys = new Set(steps.flatMap(({ removed }) => removed.map(keyOf)));
  const stateNow = routeValidator(current);
  const stateAfter = routeValidator([
    ...current.filter((roa) => !removedKeys.has(keyOf(roa))),
    ...steps.flatMap(({ added }) => added),
  ]);
  return (routes: readonly OwnRoute[]) => {
    const { invalid = [], stillInvalid = [] } = Object.groupBy(
      routes.filter((route) => stateAfter(route) === 'invalid'),
      (route) => (stateNow(route) === 'invalid' ? 'stillInvalid' : 'invalid'),
    );
    return { invalid, stillInvalid: stillInvalid.filter(({ isFormer }) => !isFormer) };
  };
}

export function describeRouteEffect({ bgp, routes }: RouteEffect): readonly string[] {
  const linesOf = (source: string, invalid: readonly Route[], otherwise: string) =>
    invalid.length === 0
      ? [`${source}: ${otherwise}`]
      : invalid.map((route) => `${source}: ${routeText(route)} would become invalid`);
  const bgpLines = bgp.flatMap(({ ca, invalid, notChecked }) =>
    linesOf(
      `BGP, CA ${ca}`,
      invalid,
      notChecked === null
        ? 'no announced route would become invalid'
        : `not checked: ${notChecked}`,
    ),
  );
  if (routes === null || bgp.length === 0) return bgpLines;
  const harmless = `none of ${routes.checked} would become invalid`;
  return [...bgpLines, ...linesOf('Your routes', routes.invalid, harmless)];
}

export function warnOfInvalidRoutes({ routes }: RouteEffect): readonly string[] {
  const texts = routes?.stillInvalid.map(routeText) ?? [];
  if (texts.length === 0) return [];
  return [`of your routes, these are invalid already: ${listNames(texts)}`];
}

/** The sentence for the last line, so that a green job does not pass for a check. Empty if all was checked. */
export function describeUnchecked({ bgp, routes }: RouteEffect): string {
  const unchecked = bgp.filter(({ notChecked }) => notChecked !== null);
  const why = unchecked[0]?.notChecked;
  if (!why) return '';
  const cas =
    unchecked.length < bgp.length ? ` of CA ${listNames(unchecked.map(({ ca }) => ca))}` : '';
  if (routes === null) return `No route${cas} was checked: ${why}.`;
  return `Only your own routes${cas} were checked: ${why}.`;
}
