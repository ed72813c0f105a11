import type { HeldLoss, HoldReview } from '@krillmanager/core';
import { listCas, readCertifiedKeys } from '@krillmanager/krill-data';
import { isShare } from '@krillmanager/krillsync/objects';
import { directoryOf, OutOfReach, openPublished } from './published-files.ts';
import { type Certificate, readCertificate } from './read-objects.ts';
import { prefixCover, publishedRoa } from './roa-text.ts';
import type { Shell } from './shell.ts';
import {
  lostObjects,
  type PublishedObject,
  readSnapshot,
  roaPayloads,
  type Snapshot,
  type Surroundings,
  validityIn,
} from './snapshot-payloads.ts';

export interface Reviewed extends Omit<Surroundings, 'certificates'> {
  /** The paths of the snapshot that is served, and of the one that Krill offers. */
  readonly served: string;
  readonly offered: string;
  /** Krill's data directory. */
  readonly data: string;
  readonly limits: { readonly percent: number; readonly least: number };
  /** Null: no other repository is asked. */
  readonly shell: Shell | null;
}

/** A review must not take long, and a parent that does not answer takes 10 s or more. */
const maxAsked = 4;
const maxPoints = 100;

/** Finds what routers would lose by a held update, and what they wait for (ADR 34). */
export async function reviewHold(given: Reviewed): Promise<HoldReview> {
  // This one first, because Krill deletes it after its next serial.
  const offered = await readSnapshot(given.offered);
  const served = await readSnapshot(given.served);
  const certificates = await receivedCertificates(given.data);
  const compare = () => comparePayloads(served, offered, { ...given, certificates });
  const { review, losing } = compare();
  if (review.isHarmless || given.shell === null) return review;

  // Krill has no certificate of other publishers, or of a CA that has lost all its resources.
  const unknown = losing.flatMap(({ certificate }) => {
    const { issuerId = '', issuerUri = given.uri } = certificate ?? {};
    const isKnown = certificates.has(issuerId) || issuerUri.startsWith(given.uri);
    return isKnown ? [] : [[issuerId, issuerUri] as const];
  });
  const asked = new Map([...new Map(unknown)].slice(0, maxAsked));
  const published = openPublished(null, given.shell);
  await published.fetch([...asked.values()]);
  for (const [id, uri] of asked) {
    try {
      const der = published.read(uri);
      const found = der && readCertificate(der);
      if (found !== undefined) certificates.set(id, found?.id === id ? found : null);
    } catch (error) {
      if (!(error instanceof OutOfReach)) throw error;
    }
  }
  return asked.size === 0 ? review : compare().review;
}

/** A damaged CA must not prevent the review of the others. Its payloads count as valid. */
async function receivedCertificates(data: string) {
  const found = new Map<string, Certificate | null>();
  for (const ca of await listCas(data)) {
    for (const key of await readCertifiedKeys(data, ca).catch(() => [])) {
      const certificate = readCertificate(key.certificate);
      if (certificate) found.set(certificate.id, certificate);
    }
  }
  return found;
}

const payloadsOf = (objects: readonly PublishedObject[], kind?: string): ReadonlySet<string> =>
  new Set(objects.flatMap(({ what, payloads }) => (what === (kind ?? what) ? payloads : [])));

function comparePayloads(
  served: Snapshot,
  offered: Snapshot,
  { limits, ...around }: Surroundings & Pick<Reviewed, 'limits'>,
) {
  const validNow = served.objects.filter(validityIn(served, around));
  const validThen = offered.objects.filter(validityIn(offered, around));
  const kept = payloadsOf(offered.objects);
  const isCovered = prefixCover(
    payloadsOf(validThen, roaPayloads).difference(payloadsOf(served.objects)),
  );
  const losing = lostObjects(validNow, offered)
    .map((each) =>
      each.what === roaPayloads
        ? { ...each, payloads: each.payloads.filter((key) => !isCovered(key)) }
        : each,
    )
    .filter(({ payloads }) => payloads.length > 0);
  const losses = [...new Set(served.objects.map(({ what }) => what))].map(
    (what): HeldLoss => ({
      what,
      lost: payloadsOf(losing, what).size,
      of: payloadsOf(served.objects, what).size,
    }),
  );
  const gone = vanishedPoints(served, offered, kept);
  const points = [...Map.groupBy(losing, ({ uri }) => directoryOf(uri))]
    // As in krillsync, the manifest and the CRL count as objects.
    .filter(([, lost]) => Math.max(payloadsOf(lost).size, lost.length + 2) >= limits.least)
    .flatMap(([point]) => (gone.has(point) ? [point] : []));
  const [example] = payloadsOf(losing, roaPayloads);
  const removal = { of: served.names.size, removed: losing.length, points, losses };
  const review: HoldReview = {
    isHarmless: points.length === 0 && !isShare(removal, limits),
    losses,
    points: points.toSorted().slice(0, maxPoints),
    example: example === undefined ? null : publishedRoa(example),
    waiting: payloadsOf(validThen).difference(payloadsOf(validNow)).size,
  };
  return { review, losing };
}

/** The publication points of which neither a name nor a payload is left. */
function vanishedPoints(served: Snapshot, offered: Snapshot, kept: ReadonlySet<string>) {
  const manifests = [...served.names].filter((uri) => uri.endsWith('.mft'));
  const moved = served.objects.filter(({ payloads }) => payloads.some((key) => kept.has(key)));
  const left = [...served.names.intersection(offered.names), ...moved.map(({ uri }) => uri)];
  return new Set(manifests.map(directoryOf)).difference(new Set(left.map(directoryOf)));
}
