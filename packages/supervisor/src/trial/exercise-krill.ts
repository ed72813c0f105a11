import { randomInt } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import {
  type ClusterSettings,
  hardwareSigners,
  manifestRenewalMs,
  minuteMs,
  withErrorContext,
} from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import {
  ChildCertificates,
  isOutdated,
  openSnapshot,
  readNotification,
  readPendingPublishing,
} from '@krillmanager/krill-data';
import { krillCapabilities } from '../krill/krill-capabilities.ts';
import { reissueCas } from '../reissue/reissue-cas.ts';
import { isUnwritten, readPublication } from '../watch/publication.ts';

const timeoutMs = 10 * minuteMs;

interface Krill {
  readonly paths: { readonly data: string };
  readonly api: KrillApi;
}

/**
 * Makes the supervisor's everyday calls to another version of Krill. They change its data.
 * @param publishing the CAs that publish in this Krill
 * @returns the CA that has got a ROA; null if none can sign one here
 * @throws Error that names the step
 */
export async function exerciseKrill(
  krill: Krill,
  settings: ClusterSettings,
  publishing: readonly string[],
  signal: AbortSignal,
): Promise<string | null> {
  const { api, paths } = krill;
  const publishes = settings.krill.mode !== 'third-party';
  const cas = await step('listing the CAs', api.cas);
  await step('listing the issues', async () => Object.entries(await api.issues()));
  await step("reading the CAs' children", async () => {
    for (const ca of cas) await new ChildCertificates(paths.data, ca).findStale();
  });
  // A backup has no RRDP files.
  if (publishes) await step('beginning an RRDP session', api.resetSession);
  const hasKeys = hardwareSigners(settings).length === 0;
  const signer = hasKeys ? await findSigner(api, [...publishing, ...cas]) : null;
  if (signer !== null) {
    const { ca, prefix, length } = signer;
    await step(`reissuing the manifest of CA ${ca}`, async () => {
      const renewalMs = manifestRenewalMs(settings);
      const reissue = reissueCas({ ...krill, can: krillCapabilities(), renewalMs }, signal);
      for (const error of (await reissue([ca], async () => undefined)).values()) throw error;
      // With many CAs, Krill's task takes longer than the supervisor waits.
      const endMs = performance.now() + timeoutMs;
      while (await isOutdated(paths.data, ca, renewalMs)) {
        if (performance.now() > endMs) throw new Error('Krill does not renew it');
        await pause(idleAfterMs, undefined, { signal });
      }
    });
    // A private AS number, so the CA does not have this ROA yet.
    const newRoas = [{ asn: randomInt(4_200_000_000, 4_294_967_295), prefix, max_length: length }];
    await step(`adding a ROA to CA ${ca}`, () =>
      api.updateRoas(ca, { added: newRoas, removed: [] }),
    );
  }
  if (publishes) await step('publishing', () => awaitSnapshot(krill, signal));
  return signer?.ca ?? null;
}

const step = <T>(name: string, work: () => Promise<T>): Promise<T> =>
  withErrorContext(`${name} fails`, work());

/** The first CA with addresses, and its first address. */
async function findSigner(api: KrillApi, cas: readonly string[]) {
  for (const ca of cas) {
    const { ipv4, ipv6 } = (await api.ca(ca)).resources;
    const [address = ''] = (ipv4 || ipv6).split(/[/,-]/);
    const length = ipv4 ? 32 : 128;
    if (address !== '') return { ca, prefix: `${address}/${length}`, length };
  }
  return null;
}

/** Krill polls for new tasks twice a second. */
const idleAfterMs = 3000;

/** Waits until Krill has no change left to publish, and reads its snapshot. */
async function awaitSnapshot({ api, paths }: Krill, signal: AbortSignal): Promise<void> {
  const endMs = performance.now() + timeoutMs;
  for (let previousVersion = ''; ; await pause(idleAfterMs, undefined, { signal })) {
    const publication = await readPublication(api, paths);
    if (publication === null || Number.isNaN(publication.recordedMs))
      throw new Error('/stats/repo is not known');
    // The statistics also count objects that wait for the next serial.
    const isBusy = (await readPendingPublishing(paths.data)).some(
      ({ dueMs, kind }) => dueMs < Date.now() || kind === 'update_rrdp_if_needed',
    );
    const version = JSON.stringify(publication);
    if (!isBusy && !isUnwritten(publication) && version === previousVersion) break;
    if (performance.now() > endMs) throw new Error('Krill does not write its RRDP files');
    previousVersion = version;
  }
  await using snapshot = await openSnapshot(paths.data, (await readNotification(paths.data)) ?? '');
  const { publishers } = await api.repositoryStats();
  const objects = Object.values(publishers).reduce((sum, each) => sum + each.objects, 0);
  if (snapshot.objects.length !== objects)
    throw new Error(`the snapshot has ${snapshot.objects.length} of ${objects} objects`);
}
