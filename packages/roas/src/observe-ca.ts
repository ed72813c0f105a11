import { withinResources } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import type { DataWithCopy } from '@krillmanager/krill-data';
import type { ObservedCa } from './plan-roas.ts';
import { readRoas } from './read-roas.ts';

export async function observeCa(
  api: Pick<KrillApi, 'ca'>,
  source: DataWithCopy,
  ca: string,
): Promise<ObservedCa> {
  const { ipv4, ipv6 } = (await api.ca(ca)).resources;
  return { present: await readRoas(source, ca), holds: withinResources(`${ipv4},${ipv6}`) };
}
