/** The operator's own routes, for --routes. A file of ROAs is one, too: only each row's prefix and origin count. */
import type { Route } from '@krillmanager/audit/origin-validation';
import { routePattern, usageError } from '@krillmanager/core';
import { type WrongRow, wrongRows } from './ca-file.ts';
import { readTable } from './read-table.ts';
import { parseRoa, roaFormat } from './roa-file.ts';
import { type Cells, isNoneRow, type TableFormat } from './table.ts';

const routeFormat: TableFormat<Route> = {
  ...roaFormat,
  columns: ['asn', 'prefix'],
  requiredColumns: () => ['asn', 'prefix'],
  parseValues: parseRoute,
};

/** @throws UserError (usage) for each wrong row, because it would leave a route unprotected */
export function parseRouteFile(bytes: Uint8Array): readonly Route[] {
  const { rows, unit } = readTable(bytes, routeFormat);
  const routes: Route[] = [];
  const wrong: WrongRow[] = [];
  for (const { line, cells } of rows) {
    if (typeof cells !== 'string' && isNoneRow(cells, routeFormat)) continue;
    const route = typeof cells === 'string' ? cells : parseRoute(cells);
    if (typeof route === 'string') wrong.push({ line, why: route });
    else if (route.asn !== 0) routes.push(route);
  }
  if (wrong.length > 0) throw wrongRows(unit, wrong);
  if (routes.length > 0) return routes;
  throw usageError('the file has no route', 'nothing was changed; list your prefixes and origins');
}

/** @param text "192.0.2.0/24 from AS64496", or "192.0.2.0/24 => 64496" */
export function parseRouteText(text: string): Route | null {
  const [, prefix = '', asn = ''] = routePattern.exec(text) ?? [];
  const route = parseRoute({ prefix, asn });
  return typeof route === 'string' ? null : route;
}

function parseRoute(cells: Cells): Route | string {
  const roa = parseRoa(cells);
  return typeof roa === 'string' ? roa : { asn: roa.asn, prefix: roa.prefix };
}
