import { eachObject, manifestTimes, readPayloads } from '@krillmanager/krillsync/objects';
import { type Certificate, embeddedCertificate, readCertificate } from './read-objects.ts';
import { containsAll } from './resources.ts';

/** Without the key, which would keep the whole object in memory. */
type CertificateFields = Omit<Certificate, 'key'>;

/** The `what` of a ROA. */
export const roaPayloads = 'ROA payloads';

export interface PublishedObject {
  readonly uri: string;
  /** As krillsync counts them. */
  readonly what: string;
  readonly payloads: readonly string[];
  /** Undefined if it cannot be read. */
  readonly certificate: CertificateFields | undefined;
}

export type Snapshot = Awaited<ReturnType<typeof readSnapshot>>;

/** Reads an RRDP snapshot. Manifests and CRLs have no payloads, so they are not among its objects. */
export async function readSnapshot(path: string) {
  const objects: PublishedObject[] = [];
  const names = new Set<string>();
  /** By the key identifier of the CA. */
  const manifestEndsMs = new Map<string, number>();
  await eachObject(path, path, new AbortController().signal, (uri, base64) => {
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
    const { what = 'other objects', keys = [uri] } = readPayloads(uri, der) ?? {};
    objects.push({ uri, what, payloads: keys, certificate });
  });
  return { objects, names, manifestEndsMs };
}

function readCertificateFields(der: Buffer): CertificateFields | undefined {
  const certificate = readCertificate(der);
  if (certificate === undefined) return undefined;
  const { key: _, ...fields } = certificate;
  return fields;
}

/** What a snapshot does not show. */
export interface ValidityContext {
  readonly nowMs: number;
  /** The rsync URI of the repository. */
  readonly uri: string;
  /** The latest certificates of CAs, by key identifier. Null: the parent publishes none. */
  readonly certificates: ReadonlyMap<string, CertificateFields | null>;
}

/**
 * Tells whether relying parties reject an object for its resources, for an expiry, or for a
 * withdrawn CA certificate. It checks no signature, and takes what it cannot judge for valid.
 */
export function validityTest({ objects, manifestEndsMs }: Snapshot, context: ValidityContext) {
  const publishedCertById = new Map(
    objects.flatMap(({ uri, certificate }) =>
      certificate && uri.endsWith('.cer') ? [[certificate.id, certificate] as const] : [],
    ),
  );
  const validityCache = new Map<CertificateFields, boolean>();

  const checkValidity = ({
    notAfterMs,
    resources,
    issuerId,
    issuerUri,
  }: CertificateFields): boolean => {
    if (Math.min(notAfterMs, manifestEndsMs.get(issuerId) ?? Infinity) <= context.nowMs)
      return false;
    const latestIssuerCert = context.certificates.get(issuerId);
    if (
      latestIssuerCert === null ||
      (latestIssuerCert && !containsAll(latestIssuerCert.resources, resources))
    )
      return false;
    const publishedIssuerCert = publishedCertById.get(issuerId);
    if (publishedIssuerCert)
      return containsAll(publishedIssuerCert.resources, resources) && isValid(publishedIssuerCert);
    return (
      !issuerUri?.startsWith(context.uri) &&
      (latestIssuerCert?.notAfterMs ?? Infinity) > context.nowMs
    );
  };

  const isValid = (fields: CertificateFields): boolean => {
    // Set first, because certificates may name each other as issuers.
    if (!validityCache.has(fields))
      validityCache.set(fields, true).set(fields, checkValidity(fields));
    return validityCache.get(fields) === true;
  };
  return ({ certificate }: PublishedObject): boolean => !certificate || isValid(certificate);
}

/**
 * The served objects with those of their payloads that the offered snapshot lacks. A ROA's payloads
 * count one by one. Any other object is replaced if its name stays.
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
