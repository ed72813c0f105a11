/**
 * Reviews an update that krillsync holds back because it removes many payloads (ADR 34). A payload
 * is a VRP, an ASPA, a router key or a CA certificate. The served snapshot is what clients get now,
 * and the offered one is the held update. A point is a publication point: the directory of one CA.
 *
 * krillsync only counts what disappears. The review leaves out payloads that are already invalid,
 * and prefixes that a new ROA covers. If the rest is within the hold's limits, the update is
 * harmless. The review also counts the valid payloads that are waiting behind the hold.
 *
 * Invariant: a payload whose validity is unknown counts as valid, so its removal counts as a loss.
 */

import type { HeldLoss, HoldReview } from '@krillmanager/core';
import { listCas, readCertifiedKeys } from '@krillmanager/krill-data';
import { exceedsShare } from '@krillmanager/krillsync/objects';
import { directoryOf, openPublished, Unverifiable } from './published-files.ts';
import { type Certificate, readCertificate } from './read-objects.ts';
import { prefixCoverTest, publishedRoa } from './roa-text.ts';
import type { Shell } from './shell.ts';
import {
  lostObjects,
  type PublishedObject,
  readSnapshot,
  roaPayloads,
  type Snapshot,
  type ValidityContext,
  validityTest,
} from './snapshot-payloads.ts';

export interface ReviewInput extends Omit<ValidityContext, 'certificates'> {
  /** The paths of the snapshot that is served, and of the one that Krill offers. */
  readonly served: string;
  readonly offered: string;
  /** Krill's data directory. */
  readonly data: string;
  /**
   * Losing `least` payloads or more is harmful if they exceed `percent` of all payloads, or if a
   * whole CA disappears with them.
   */
  readonly limits: { readonly percent: number; readonly least: number };
  /** Fetches certificates from the parents' repositories. Null means that none is fetched. */
  readonly shell: Shell | null;
}

/** Null means that the parent has withdrawn the key's certificate. */
type CertificateByKeyId = Map<string, Certificate | null>;

/** A review must not take long, and a parent that does not answer takes 10 s or more. */
const maxIssuersToFetch = 4;
const maxReportedPoints = 100;

export async function reviewHold(input: ReviewInput): Promise<HoldReview> {
  // Read the offered snapshot first, because Krill deletes it after its next serial.
  const offered = await readSnapshot(input.offered);
  const served = await readSnapshot(input.served);
  const certificates = await readKrillCertificates(input.data);
  const compare = () => comparePayloads(served, offered, { ...input, certificates });
  const { review, objectsWithLosses } = compare();
  if (review.isHarmless || input.shell === null) return review;

  // Krill has no certificate of other publishers, or of a CA that has lost all its resources. The
  // parent's repository may show that their payloads are already invalid.
  const unknownIssuers = findUnknownIssuers(objectsWithLosses, certificates, input.uri);
  const issuersToFetch = new Map([...unknownIssuers].slice(0, maxIssuersToFetch));
  const fetchedCertificates = await fetchCertificates(issuersToFetch, input.shell);
  for (const [id, certificate] of fetchedCertificates) certificates.set(id, certificate);
  return issuersToFetch.size === 0 ? review : compare().review;
}

/** The URI of each issuer's certificate that neither Krill nor our repository has, by key ID. */
function findUnknownIssuers(
  objects: readonly PublishedObject[],
  knownCertificates: CertificateByKeyId,
  ownRepositoryUri: string,
): ReadonlyMap<string, string> {
  const uriByKeyId = new Map<string, string>();
  for (const { certificate } of objects) {
    if (certificate?.issuerUri === undefined) continue;
    const { issuerId, issuerUri } = certificate;
    const isKnown = knownCertificates.has(issuerId) || issuerUri.startsWith(ownRepositoryUri);
    if (!isKnown) uriByKeyId.set(issuerId, issuerUri);
  }
  return uriByKeyId;
}

/** Leaves out a certificate that cannot be fetched or parsed, because its state is unknown. */
async function fetchCertificates(uriByKeyId: ReadonlyMap<string, string>, shell: Shell) {
  const certificates: CertificateByKeyId = new Map();
  const noOwnRepository = null;
  const published = openPublished(noOwnRepository, shell);
  await published.fetch([...uriByKeyId.values()]);
  for (const [id, uri] of uriByKeyId) {
    try {
      const der = published.read(uri);
      const certificate = der === null ? null : readCertificate(der);
      const isUnparsable = certificate === undefined;
      if (isUnparsable) continue;
      const isWithdrawn = certificate === null || certificate.id !== id;
      certificates.set(id, isWithdrawn ? null : certificate);
    } catch (error) {
      if (!(error instanceof Unverifiable)) throw error;
    }
  }
  return certificates;
}

/** A damaged CA must not prevent the review of the others. Its payloads count as valid. */
async function readKrillCertificates(data: string) {
  const certificateById: CertificateByKeyId = new Map();
  for (const ca of await listCas(data)) {
    for (const key of await readCertifiedKeys(data, ca).catch(() => [])) {
      const certificate = readCertificate(key.certificate);
      if (certificate) certificateById.set(certificate.id, certificate);
    }
  }
  return certificateById;
}

/** An object's `what` is the kind of its payloads, such as "ROA payloads" or "ASPAs". */
const payloadsOf = (objects: readonly PublishedObject[], kind?: string): ReadonlySet<string> =>
  new Set(
    objects.flatMap(({ what, payloads }) => (kind === undefined || what === kind ? payloads : [])),
  );

function comparePayloads(
  served: Snapshot,
  offered: Snapshot,
  { limits, ...context }: ValidityContext & Pick<ReviewInput, 'limits'>,
) {
  const validServed = served.objects.filter(validityTest(served, context));
  const validOffered = offered.objects.filter(validityTest(offered, context));
  const newVrps = payloadsOf(validOffered, roaPayloads).difference(payloadsOf(served.objects));
  const objectsWithLosses = withoutCoveredVrps(lostObjects(validServed, offered), newVrps);
  const losses = countLossesByKind(served, objectsWithLosses);
  const points = findLostPoints(vanishedPoints(served, offered), objectsWithLosses, limits.least);
  const [example] = payloadsOf(objectsWithLosses, roaPayloads);
  // `exceedsShare` judges by `losses`. The counts of files only complete the type.
  const removal = { of: served.names.size, removed: objectsWithLosses.length, points, losses };
  const review: HoldReview = {
    isHarmless: points.length === 0 && !exceedsShare(removal, limits),
    losses,
    points: points.toSorted().slice(0, maxReportedPoints),
    example: example === undefined ? null : publishedRoa(example),
    waiting: payloadsOf(validOffered).difference(payloadsOf(validServed)).size,
  };
  return { review, objectsWithLosses };
}

function countLossesByKind(served: Snapshot, objectsWithLosses: readonly PublishedObject[]) {
  const payloadKinds = new Set(served.objects.map(({ what }) => what));
  return [...payloadKinds].map(
    (what): HeldLoss => ({
      what,
      lost: payloadsOf(objectsWithLosses, what).size,
      of: payloadsOf(served.objects, what).size,
    }),
  );
}

/** The vanished points that lose enough to count as the loss of a whole CA. */
function findLostPoints(
  vanished: ReadonlySet<string>,
  objectsWithLosses: readonly PublishedObject[],
  least: number,
) {
  return [...Map.groupBy(objectsWithLosses, ({ uri }) => directoryOf(uri))]
    .filter(([point, objects]) => vanished.has(point) && sizeOfPoint(objects) >= least)
    .map(([point]) => point);
}

/** Drops the lost VRPs whose prefix a new VRP covers, and the objects that then lose nothing. */
function withoutCoveredVrps(objects: readonly PublishedObject[], newVrps: ReadonlySet<string>) {
  const isCoveredByNewRoa = prefixCoverTest(newVrps);
  return objects
    .map((object) =>
      object.what === roaPayloads
        ? { ...object, payloads: object.payloads.filter((key) => !isCoveredByNewRoa(key)) }
        : object,
    )
    .filter(({ payloads }) => payloads.length > 0);
}

/** A CA's payloads or its files, whichever are more. As in krillsync, manifest and CRL count. */
function sizeOfPoint(objects: readonly PublishedObject[]): number {
  const manifestAndCrl = 2;
  return Math.max(payloadsOf(objects).size, objects.length + manifestAndCrl);
}

/** The publication points of which neither a file name nor a payload is left. */
function vanishedPoints(served: Snapshot, offered: Snapshot) {
  const offeredPayloads = payloadsOf(offered.objects);
  const manifests = [...served.names].filter((uri) => uri.endsWith('.mft'));
  const survivingObjects = served.objects.filter(({ payloads }) =>
    payloads.some((key) => offeredPayloads.has(key)),
  );
  const survivingUris = [
    ...served.names.intersection(offered.names),
    ...survivingObjects.map(({ uri }) => uri),
  ];
  return new Set(manifests.map(directoryOf)).difference(new Set(survivingUris.map(directoryOf)));
}
