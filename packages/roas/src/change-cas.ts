// The calls to Krill that `roas apply` makes, before and after the operator's confirmation.
import {
  type ClusterSettings,
  comparesWithBgp,
  messageBytes,
  rethrowAs,
  usageError,
} from '@krillmanager/core';
import { type BgpCheck, checkBgp, notChecked } from './check-bgp.ts';
import { mapCas } from './map-cas.ts';
import { observeCa } from './observe-ca.ts';
import { type ObservedCas, type RoaStep, updateOf } from './plan-roas.ts';
import type { RoaContext } from './ports.ts';
import { openRoaSource } from './read-roas.ts';
import type { RoaFile } from './roa-rows.ts';
import type { WantedRoas } from './served-roas.ts';

export async function observeCas({ machine }: RoaContext, { rows }: RoaFile): Promise<ObservedCas> {
  const { api } = machine.roaSources();
  const source = await openRoaSource(machine);
  const silent = rethrowAs(
    'cannot ask Krill for its CAs',
    'see "krillmanager status", then run the same command again',
  );
  const named = new Set(rows.map(({ ca }) => ca));
  const explained = { ca: (ca: string) => api.ca(ca).catch(silent) };
  const cas = named.intersection(new Set(await api.cas().catch(silent)));
  return new Map(
    await mapCas(cas, async (ca) => [ca, await observeCa(explained, source, ca)] as const),
  );
}

export function requireOneCall(step: RoaStep, settings: ClusterSettings): void {
  const bytes = Buffer.byteLength(JSON.stringify(updateOf(step)));
  const limit = messageBytes(settings).api;
  if (bytes <= limit) return;
  throw usageError(
    `the change of CA ${step.ca} has ${bytes} bytes, and Krill takes ${limit} in one call`,
    'nothing was changed; raise post_limit_api in krill.settings',
  );
}

export async function checkRoutes(
  { machine }: RoaContext,
  steps: readonly RoaStep[],
  { observed, settings }: WantedRoas,
) {
  const checks: (BgpCheck & { readonly ca: string })[] = [];
  for (const step of steps) {
    const ca = observed.get(step.ca);
    if (ca === undefined || step.added.length + step.removed.length === 0) continue;
    const check = comparesWithBgp(settings)
      ? await checkBgp(step, ca, machine.roaSources().api)
      : notChecked('krill.bgp is off');
    checks.push({ ca: step.ca, ...check });
  }
  return checks;
}

export async function updateCa({ machine, say }: RoaContext, step: RoaStep): Promise<void> {
  say(`Changing CA ${step.ca} …`);
  const { api } = machine.roaSources();
  await api
    .updateRoas(step.ca, updateOf(step))
    .catch(
      rethrowAs(
        `Krill has not confirmed the change of CA ${step.ca}`,
        'a CA changes as a whole or not at all; run the same command again: it plans what is left',
      ),
    );
}
