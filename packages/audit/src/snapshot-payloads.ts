import { eachObject, manifestTimes, readPayloads } from '@krillmanager/krillsync/objects';
import { type Certificate, embeddedCertificate, readCertificate } from './read-objects.ts';
import { holdsAll } from './resources.ts';

/** Without the key, which would keep the whole object in memory. */
type Claim = Omit<Certificate, 'key'>;

/** The `what` of a ROA. */
export const roaPayloads = 'ROA payloads';

export interface PublishedObject {
  readonly uri: string;
  /** As krillsync counts them. */
  readonly what: string;
  readonly payloads: readonly string[];
  /** Undefined if it cannot be read. */
  readonly certificate: Claim | undefined;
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
    const certificate = claimOf(uri.endsWith('.cer') ? der : embeddedCertificate(der));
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

function claimOf(der: Buffer): Claim | undefined {
  const found = readCertificate(der);
  if (found === undefined) return undefined;
  const { key: _, ...claim } = found;
  return claim;
}

/** What a snapshot does not show. */
export interface Surroundings {
  readonly nowMs: number;
  /** The rsync URI of the repository. */
  readonly uri: string;
  /** The latest certificates of CAs, by key identifier. Null: the parent publishes none. */
  readonly certificates: ReadonlyMap<string, Claim | null>;
}

/**
 * Tells whether relying parties reject an object for its resources, for an expiry, or for a
 * withdrawn CA certificate. It checks no signature, and takes what it cannot judge for valid.
 */
export function validityIn({ objects, manifestEndsMs }: Snapshot, around: Surroundings) {
  const published = new Map(
    objects.flatMap(({ uri, certificate }) =>
      certificate && uri.endsWith('.cer') ? [[certificate.id, certificate] as const] : [],
    ),
  );
  const judged = new Map<Claim, boolean>();

  const judge = ({ notAfterMs, resources, issuerId, issuerUri }: Claim): boolean => {
    if (Math.min(notAfterMs, manifestEndsMs.get(issuerId) ?? Infinity) <= around.nowMs)
      return false;
    const latest = around.certificates.get(issuerId);
    if (latest === null || (latest && !holdsAll(latest.resources, resources))) return false;
    const issuer = published.get(issuerId);
    if (issuer) return holdsAll(issuer.resources, resources) && isValid(issuer);
    return !issuerUri?.startsWith(around.uri) && (latest?.notAfterMs ?? Infinity) > around.nowMs;
  };

  const isValid = (claim: Claim): boolean => {
    // Set first, because certificates may name each other as issuers.
    if (!judged.has(claim)) judged.set(claim, true).set(claim, judge(claim));
    return judged.get(claim) === true;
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
  const kept = new Set(offered.objects.flatMap(({ payloads }) => payloads));
  return served
    .filter(({ uri, what }) => what === roaPayloads || !offered.names.has(uri))
    .map((each) => ({ ...each, payloads: each.payloads.filter((key) => !kept.has(key)) }))
    .filter(({ payloads }) => payloads.length > 0);
}
