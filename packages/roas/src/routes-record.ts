import type { Route } from '@krillmanager/audit/origin-validation';
import { field, prefixBits, type RecordOf, recordOf, routePattern } from '@krillmanager/core';

export const routeText = ({ asn, prefix }: Route): string => `${prefix} from AS${asn}`;

/** Equal for all spellings of a route. */
const routeKey = (prefix = '', asn: number | string = ''): string => `${prefixBits(prefix)} ${asn}`;

/** @param texts as in `krill.ignoredRoutes` @returns a test for whether a route is among them */
export function isAmongRoutes(texts: readonly string[]): (route: Route) => boolean {
  const keys = new Set(texts.map((text) => routeKey(...(routePattern.exec(text)?.slice(1) ?? []))));
  return ({ prefix, asn }) => keys.has(routeKey(prefix, asn));
}

/** The last check, on the volume. */
export type RoutesRecord = RecordOf<typeof routesSchema>;
export const routesSchema = recordOf(() => ({
  atMs: field.number,
  /** The own routes that a CA's ROAs make invalid, also the ignored ones. */
  invalid: field.list({ ca: field.text, asn: field.number, prefix: field.text }),
  /** A null `ca` means all CAs. */
  notChecked: field.list({ ca: field.textOrNull, why: field.text }),
}));

export type RoutesCheck = Omit<RoutesRecord, 'atMs'>;
