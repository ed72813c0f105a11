import { type Clock, printable, reissuePace, UserError } from '@krillmanager/core';
import { listCas, readCertifiedKeys } from '@krillmanager/krill-data';

/** The hashes of each CA's manifests. A CA without a certificate has none. */
export type Manifests = ReadonlyMap<string, readonly string[]>;

/** @param data Krill's data directory */
export async function readManifests(data: string): Promise<Manifests> {
  const manifests = new Map<string, readonly string[]>();
  for (const ca of await listCas(data)) {
    const keys = await readCertifiedKeys(data, ca);
    manifests.set(ca, keys.map(({ manifestHash }) => manifestHash).sort());
  }
  return manifests;
}

/** The supervisor reissues CAs in batches. The trust anchor of a test bed takes one place in the first batch. */
const firstBatch = reissuePace.cas - 1;

/**
 * Counts the CAs whose manifests have changed, because the supervisor records only that it has tried the first batch.
 * @returns how many CAs have new manifests, and how many wait for their turn
 * @throws UserError if a CA has had its turn, and has not reissued
 */
export async function countReissued(
  before: Manifests,
  { manifests, clock }: { readonly manifests: () => Promise<Manifests>; readonly clock: Clock },
): Promise<{ readonly reissued: number; readonly left: number }> {
  // This node's mount may show Krill's new files a moment later.
  const endMs = clock.now() + 10_000;
  for (;;) {
    const current = await manifests();
    const signingCas = [...current].filter(([, hashes]) => hashes.length > 0);
    const waitingCas = signingCas.filter(
      ([ca, hashes]) => String(hashes) === String(before.get(ca)),
    );
    const reissued = signingCas.length - waitingCas.length;
    const maxWaiting = reissued > 0 ? Math.max(0, current.size - firstBatch) : 0;
    if (waitingCas.length <= maxWaiting) return { reissued, left: waitingCas.length };
    if (clock.now() >= endMs) {
      const example = maxWaiting > 0 ? '' : `, such as ${printable(waitingCas[0]?.[0] ?? '')}`;
      throw new UserError(
        `Krill has not reissued ${waitingCas.length} of ${signingCas.length} CAs${example}`,
        {
          hint: 'the supervisor keeps trying. Within two minutes, "krillmanager status" has the reason',
        },
      );
    }
    await clock.sleep(2000);
  }
}
