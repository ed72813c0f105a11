/*
 * Finds the operator's own routes that their ROAs make invalid.
 *
 * A route is "own" if the CA that makes it invalid has its origin AS, on its certificate or in some ROA.
 * Any other origin is meant to be invalid. Krill compares each CA alone, so it also calls routes invalid that
 * another CA of this Krill, or a child, may authorise. Those are left out.
 */
import { routeValidator } from '@krillmanager/audit/origin-validation';
import { messageOf, withinResources } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import { checkCurrentRoutes } from './check-bgp.ts';
import { heldRoas, holdsOf, type ObservedCa } from './plan-roas.ts';
import { readRoas } from './read-roas.ts';
import type { RoutesCheck } from './routes-record.ts';

/** @param data Krill's data directory */
export async function findInvalidRoutes(api: KrillApi, data: string): Promise<RoutesCheck> {
  const invalid: RoutesCheck['invalid'][number][] = [];
  const notChecked: RoutesCheck['notChecked'][number][] = [];
  const skip = (ca: string) => (error: unknown) =>
    void notChecked.push({ ca, why: messageOf(error) });
  const observe = async (ca: string): Promise<ObservedCa> => ({
    holds: holdsOf(await api.ca(ca)),
    current: await readRoas({ data }, ca),
  });
  const observed = new Map<string, ObservedCa>();
  for (const ca of (await api.cas()).toSorted()) {
    const observedCa = await observe(ca).catch(skip(ca));
    if (observedCa !== undefined) observed.set(ca, observedCa);
  }
  const validate = routeValidator([...observed.values()].flatMap(heldRoas));
  for (const [ca, caState] of observed) {
    const routes = await invalidRoutesOf(ca, caState, api).catch(skip(ca));
    for (const route of routes ?? [])
      if (validate(route) !== 'valid') invalid.push({ ca, ...route });
  }
  return { invalid, notChecked };
}

/** The CA's own invalid routes, without those in a child's prefixes. @throws Error if they cannot be checked */
export async function invalidRoutesOf(ca: string, caState: ObservedCa, api: KrillApi) {
  const { invalid, notChecked } = await checkCurrentRoutes(ca, caState, api);
  if (notChecked !== null) throw new Error(notChecked);
  if (invalid.length === 0) return invalid;
  const { children, resources: certified } = await api.ca(ca);
  const origins = new Set(caState.current.map(({ asn }) => asn));
  // The certificate counts, because after a typo no ROA may have the right origin. A test bed's has all AS numbers.
  const isCertified = withinResources(certified.asn === 'AS0-AS4294967295' ? '' : certified.asn);
  let routes = invalid.filter(
    ({ asn }) => asn !== 0 && (origins.has(asn) || isCertified(`AS${asn}`)),
  );
  if (routes.length === 0) return routes;
  for (const child of children) {
    const { state, entitled_resources: resources } = await api.child(ca, child);
    // A suspended child has no certificate, so its ROAs authorise nothing.
    if (state !== 'active') continue;
    const holds = withinResources(`${resources.ipv4},${resources.ipv6}`);
    routes = routes.filter(({ prefix }) => !holds(prefix));
  }
  return routes;
}
