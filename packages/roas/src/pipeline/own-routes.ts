/** A change must not switch off its own check, as a typo in both files would. So the routes from before it count, too. */
import type { Route } from '@krillmanager/audit/origin-validation';
import { UserError } from '@krillmanager/core';
import type { OwnRoute } from '../check-routes.ts';
import { parseRouteFile } from '../route-file.ts';
import { routeText } from '../routes-record.ts';

/** @returns null without any route @throws UserError if the present file is wrong */
export function readOwnRoutes(
  present: Uint8Array | null,
  former: Uint8Array | null,
): readonly OwnRoute[] | null {
  const routes = present === null ? [] : parseRouteFile(present);
  const isUnchanged = former === null || (present && Buffer.compare(present, former) === 0);
  const texts = new Set(isUnchanged ? [] : routes.map(routeText));
  const dropped = (isUnchanged ? [] : parseFormer(former))
    .filter((route) => !texts.has(routeText(route)))
    .map((route) => ({ ...route, isFormer: true as const }));
  return routes.length + dropped.length > 0 ? [...routes, ...dropped] : null;
}

/** The change may be the repair of a wrong file. */
function parseFormer(bytes: Uint8Array): readonly Route[] {
  try {
    return parseRouteFile(bytes);
  } catch (error) {
    if (error instanceof UserError) return [];
    throw error;
  }
}
