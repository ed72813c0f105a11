/**
 * Reviews an update that krillsync holds back because it removes many payloads, such as VRPs (ADR
 * 34). The update is harmless if the removed payloads that are still valid and needed would not
 * cause a hold by themselves. Validity depends on the issuers' certificates: the review tries
 * Krill's copies first, and fetches missing ones from the parents only if the update seems harmful.
 *
 * Invariant: a payload whose validity is unknown counts as valid, so its removal counts as a loss.
 */

import { open } from 'node:fs/promises';
import type { HoldReview } from '@krillmanager/core';
import { findWithdrawals, listCas, readCertifiedKeys } from '@krillmanager/krill-data';
import { openPublished, Unverifiable } from '../fetch/published-files.ts';
import { type Certificate, readCertificate } from '../read-objects.ts';
import type { Shell } from '../shell.ts';
import {
  findChangedObjects,
  lostObjects,
  type PublishedObject,
  readSnapshot,
} from '../snapshot-payloads.ts';
import { comparePayloads, type LossContext } from './review-hold-losses.ts';

export interface ReviewInput extends Omit<LossContext, 'certificates' | 'withdrawnUris'> {
  /** The paths of the snapshot that is served, and of the one that Krill offers. */
  readonly served: string;
  readonly offered: string;
  /** Krill's data directory. */
  readonly data: string;
  /** Fetches certificates from the parents' repositories. Null means that none is fetched. */
  readonly shell: Shell | null;
  /** The publishers whose own withdrawals are no loss. */
  readonly thirdParties?: ReadonlySet<string>;
}

/** Null means that the parent has withdrawn the key's certificate. */
type CertificateByKeyId = Map<string, Certificate | null>;

/** A review must not take long, and a parent that does not answer takes 10 s or more. */
const maxIssuersToFetch = 4;

export async function reviewHold(input: ReviewInput): Promise<HoldReview> {
  // Krill deletes this file after its next serial.
  await using offeredFile = await open(input.offered);
  if (await isOnlyByThirdParties(input, offeredFile.fd))
    return { isHarmless: true, losses: [], points: [], example: null, waiting: 0 };
  const offered = await readSnapshot(input.offered, offeredFile.fd);
  const served = await readSnapshot(input.served);
  const certificates = await readKrillCertificates(input.data);
  const lostHashes = lostObjects(served.objects, offered).map(
    ({ uri, sha256 }) => [uri, sha256] as const,
  );
  const withdrawnUris = await findThirdPartyWithdrawals(new Map(lostHashes), input);
  const context = { ...input, certificates, withdrawnUris };
  const { review, objectsWithLosses } = comparePayloads(served, offered, context);
  if (review.isHarmless || input.shell === null) return review;

  // Krill has no certificate of other publishers, or of a CA that has lost all its resources. The
  // parent's repository may show that their payloads are already invalid.
  const unknownIssuers = findUnknownIssuers(objectsWithLosses, certificates, input.uri);
  const issuersToFetch = new Map([...unknownIssuers].slice(0, maxIssuersToFetch));
  const fetchedCertificates = await fetchCertificates(issuersToFetch, input.shell);
  if (issuersToFetch.size === 0) return review;
  const allCertificates = new Map([...certificates, ...fetchedCertificates]);
  return comparePayloads(served, offered, { ...context, certificates: allCertificates }).review;
}

/** All publishers wait for the review of each one that leaves. So that case parses no object. */
async function isOnlyByThirdParties(input: ReviewInput, offeredFd: number): Promise<boolean> {
  if (!input.thirdParties?.size) return false;
  const hashByUri = await findChangedObjects(input.served, offeredFd);
  return (await findThirdPartyWithdrawals(hashByUri, input)).size === hashByUri.size;
}

async function findThirdPartyWithdrawals(
  hashByUri: ReadonlyMap<string, string>,
  { data, thirdParties }: ReviewInput,
): Promise<ReadonlySet<string>> {
  if (!thirdParties?.size) return new Set();
  // Changes that cannot be read are no evidence. The review still has to find what is waiting.
  const withdrawals = await findWithdrawals(data, hashByUri).catch(() => []);
  return new Set([...withdrawals].flatMap(([uri, name]) => (thirdParties.has(name) ? [uri] : [])));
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
