import { withinResources } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import type { ObservedCa } from './plan-roas.ts';
import { readRoas } from './read-roas.ts';

/** @param data Krill's data directory */
export async function observeCa(
  api: Pick<KrillApi, 'ca'>,
  data: string,
  ca: string,
): Promise<ObservedCa> {
  const { ipv4, ipv6 } = (await api.ca(ca)).resources;
  return { present: await readRoas(data, ca), holds: withinResources(`${ipv4},${ipv6}`) };
}
