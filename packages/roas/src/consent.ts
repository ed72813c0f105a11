/**
 * What a change needs beyond --yes. A consent has the same words as an option and as a line of a pipeline's file:
 * `allow-removal`, or `allow-invalid` with a route.
 */
import { hash } from 'node:crypto';
import { parseRouteText } from './route-file.ts';
import { routeText } from './routes-record.ts';

export type Consent =
  { readonly name: 'allow-removal' } | { readonly name: 'allow-invalid'; readonly routes: string };

/** More routes are named by their number and hash, because a command line has a limit. The plan lists each. */
const maxNamedRoutes = 20;

const fingerprintOf = (routes: readonly string[]): string =>
  `${routes.length}-routes-${hash('sha256', routes.join()).slice(0, 12)}`;

/** @returns null if the text is neither a route nor a fingerprint */
export function invalidConsent(text: string): Consent | null {
  const route = parseRouteText(text);
  if (route !== null) return { name: 'allow-invalid', routes: routeText(route) };
  return /^\d+-routes-[\da-f]{12}$/.test(text) ? { name: 'allow-invalid', routes: text } : null;
}

/** @param endangered the texts of the routes that become invalid, sorted */
export function findMissingConsent(
  {
    endangered,
    isLargeRemoval,
  }: { readonly endangered: readonly string[]; readonly isLargeRemoval: boolean },
  given: readonly Consent[],
): readonly Consent[] {
  const allowed = new Set(given.flatMap((each) => ('routes' in each ? each.routes : [])));
  const fingerprint = fingerprintOf(endangered);
  const routes = allowed.has(fingerprint) ? [] : endangered.filter((route) => !allowed.has(route));
  const lacksRemoval = isLargeRemoval && !given.some(({ name }) => name === 'allow-removal');
  return [
    ...(routes.length > maxNamedRoutes ? [fingerprint] : routes).map(
      (text): Consent => ({ name: 'allow-invalid', routes: text }),
    ),
    ...(lacksRemoval ? [{ name: 'allow-removal' } as const] : []),
  ];
}

export const consentOption = (consent: Consent): string =>
  'routes' in consent ? `--${consent.name} '${consent.routes}'` : `--${consent.name}`;
