/**
 * Reads the payloads of an RRDP snapshot, estimates which are valid, and finds those that an update
 * loses. A payload is a VRP, an ASPA, a router key or a CA certificate. The served snapshot is what
 * clients get now, and the offered one is the update.
 */

import { hash } from 'node:crypto';
import { compareBySnapshot } from '@krillmanager/rrdp/changes/compare-snapshot';
import { manifestTimes } from '@krillmanager/rrdp/objects/manifest-times';
import { hasPayloads, readPayloads } from '@krillmanager/rrdp/objects/read-payloads';
import { eachObject, type PathOrFd } from '@krillmanager/rrdp/scan-file';
import { type Certificate, embeddedCertificate, readCertificate } from './read-objects.ts';
import { containsAll } from './resources.ts';

/** It omits the public key, which would keep the whole object in memory. */
type CertificateFields = Omit<Certificate, 'key'>;

/** The value of `PublishedObject.what` for a ROA. */
export const roaPayloads = 'ROA payloads';

export interface PublishedObject {
  readonly uri: string;
  readonly sha256: string;
  /** The kind of its payloads, such as "ROA payloads" or "ASPAs". */
  readonly what: string;
  readonly payloads: readonly string[];
  /** The EE certificate of a signed object, or the .cer file itself. Undefined if unreadable. */
  readonly certificate: CertificateFields | undefined;
}

export type Snapshot = Awaited<ReturnType<typeof readSnapshot>>;

/** Reads an RRDP snapshot. Manifests and CRLs have no payloads, so `objects` omits them. */
export async function readSnapshot(path: string, file: PathOrFd = path) {
  const objects: PublishedObject[] = [];
  const names = new Set<string>();
  /** The nextUpdate of each manifest, by the key identifier of its CA. */
  const manifestEndsMs = new Map<string, number>();
  await eachObject(file, path, new AbortController().signal, (uri, base64) => {
    names.add(uri);
    if (uri.endsWith('.crl')) return;
    const der = Buffer.from(base64.toString('latin1'), 'base64');
    const certificate = readCertificateFields(
      uri.endsWith('.cer') ? der : embeddedCertificate(der),
    );
    if (uri.endsWith('.mft')) {
      const times = manifestTimes(der);
      if (certificate && times) manifestEndsMs.set(certificate.issuerId, times.nextUpdate * 1000);
      return;
    }
    // An object without readable payloads counts as one payload, which its URI identifies.
    const { what = 'other objects', keys = [uri] } = readPayloads(uri, der) ?? {};
    objects.push({ uri, sha256: hash('sha256', der), what, payloads: keys, certificate });
  });
  return { objects, names, manifestEndsMs };
}

/** The SHA-256 of each served object with payloads that the update withdraws or replaces, by URI. */
export async function findChangedObjects(served: string, offered: PathOrFd) {
  const { signal } = new AbortController();
  const fateOf = await compareBySnapshot(offered, "Krill's snapshot", signal);
  const hashByUri = new Map<string, string>();
  await eachObject(served, served, signal, (uri, base64) => {
    if (!hasPayloads(uri) || fateOf(uri, base64) === 'unchanged') return;
    hashByUri.set(uri, hash('sha256', Buffer.from(base64.toString('latin1'), 'base64')));
  });
  return hashByUri;
}

function readCertificateFields(der: Buffer): CertificateFields | undefined {
  const certificate = readCertificate(der);
  if (certificate === undefined) return undefined;
  const { key: _, ...fields } = certificate;
  return fields;
}

/** What validity depends on, apart from the snapshot. */
export interface ValidityContext {
  readonly nowMs: number;
  /** The rsync URI of the repository. */
  readonly uri: string;
  /** The latest certificates of CAs, by key identifier. Null: the parent publishes none. */
  readonly certificates: ReadonlyMap<string, CertificateFields | null>;
}

/**
 * Returns a test for whether an object is valid. It is invalid if it or its manifest has expired,
 * if it exceeds its issuer's resources, or if its issuer's certificate is withdrawn or invalid. No
 * signature is checked, and an object that cannot be checked counts as valid.
 */
export function validityTest({ objects, manifestEndsMs }: Snapshot, context: ValidityContext) {
  const publishedCertById = new Map(
    objects.flatMap(({ uri, certificate }) =>
      certificate && uri.endsWith('.cer') ? [[certificate.id, certificate] as const] : [],
    ),
  );
  const validityCache = new Map<CertificateFields, boolean>();

  const hasPassed = (timeMs: number | undefined): boolean =>
    timeMs !== undefined && timeMs <= context.nowMs;

  const checkValidity = (fields: CertificateFields): boolean => {
    const { notAfterMs, resources, issuerId, issuerUri } = fields;
    if (hasPassed(notAfterMs) || hasPassed(manifestEndsMs.get(issuerId))) return false;
    // The issuer may have two certificates: its latest one, and one in this snapshot. Both count.
    const latestIssuerCert = context.certificates.get(issuerId);
    const isWithdrawnByParent = latestIssuerCert === null;
    if (isWithdrawnByParent) return false;
    if (latestIssuerCert && !containsAll(latestIssuerCert.resources, resources)) return false;
    const publishedIssuerCert = publishedCertById.get(issuerId);
    if (publishedIssuerCert)
      return containsAll(publishedIssuerCert.resources, resources) && isValid(publishedIssuerCert);
    // The issuer's certificate is not in the snapshot. If it belongs in this repository, it was withdrawn.
    const isIssuerWithdrawn = issuerUri?.startsWith(context.uri);
    return !isIssuerWithdrawn && !hasPassed(latestIssuerCert?.notAfterMs);
  };

  const isValid = (fields: CertificateFields): boolean => {
    if (!validityCache.has(fields)) {
      // This placeholder ends the recursion if certificates name each other as issuers.
      validityCache.set(fields, true);
      validityCache.set(fields, checkValidity(fields));
    }
    return validityCache.get(fields) === true;
  };
  return ({ certificate }: PublishedObject): boolean => !certificate || isValid(certificate);
}

/**
 * The served objects with those of their payloads that the offered snapshot lacks. A ROA's payloads
 * count one by one. Any other object counts as replaced, not lost, if its URI is still offered.
 */
export function lostObjects(
  served: readonly PublishedObject[],
  offered: Snapshot,
): readonly PublishedObject[] {
  const offeredPayloads = new Set(offered.objects.flatMap(({ payloads }) => payloads));
  return served
    .filter(({ uri, what }) => what === roaPayloads || !offered.names.has(uri))
    .map((object) => ({
      ...object,
      payloads: object.payloads.filter((key) => !offeredPayloads.has(key)),
    }))
    .filter(({ payloads }) => payloads.length > 0);
}
