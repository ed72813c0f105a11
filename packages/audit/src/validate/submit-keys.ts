/**
 * The audit's fetch step. For each CA key in Krill, it fetches the certificate that the parent
 * publishes, the chain above it with its manifests, and the key's publication point (its manifest
 * and files). It submits them to rpki-client, which runs later. So a verdict is a function to call
 * after that run.
 *
 * A payload is one ROA prefix, ASPA or router key. An `Outcome` is a value or an error: `Rejected`
 * if relying parties reject it, `Unverifiable` if the audit cannot tell. Such an error in one key
 * does not stop the others.
 */

import type { CertifiedKey } from '@krillmanager/krill-data';
import { type PublishedFiles, Unverifiable } from '../fetch/published-files.ts';
import { payloadsIn } from '../payload-text.ts';
import { type Certificate, embeddedCertificate, readCertificate } from '../read-objects.ts';
import { type CaCertificate, type Chain, fetchChains, readPublishedCertificate } from './chain.ts';
import { openParentManifests } from './parent-manifests.ts';
import { hashOf, readPublicationPoint } from './publication-point.ts';
import { attempt, type Outcome, Rejected } from './rejected.ts';
import type { Validator, Verdict } from './rpki-client.ts';

interface SubmittedObject {
  readonly payloads: readonly string[];
  /** Null if it was not submitted: it needs no validation, or its CA has no published chain. */
  readonly verdict: Verdict | null;
  /** A problem of its signing certificate that shows even without a chain. */
  readonly flaw: string | null;
}

/** What is published of one key. */
export interface SubmittedKey {
  /** The last certificate that Krill has received from the parent. */
  readonly krillCert: CaCertificate;
  /** The one that the parent publishes for this key. */
  readonly publishedCert: Outcome<CaCertificate>;
  /** The chain of `publishedCert`, or of `krillCert` if the parent publishes none. */
  readonly chain: Outcome<Chain>;
  /** Throws the fault of a manifest above the key, outside this Krill. Null without a chain. */
  readonly assertParentManifests: (() => void) | null;
  readonly point: Outcome<ReturnType<typeof readPublicationPoint<SubmittedObject>>>;
  readonly isLatestManifestPublished: boolean;
}

/** The result leaves out keys whose certificate in Krill cannot be parsed. */
export async function submitKeys(
  keys: readonly CertifiedKey[],
  published: PublishedFiles,
  validator: Validator,
  now: () => number,
): Promise<ReadonlyMap<CertifiedKey, SubmittedKey>> {
  const readableKeys = keys.flatMap((key) => {
    const fields = readCertificate(key.certificate);
    return fields
      ? [{ key, krillCert: { ...fields, uri: key.certificateUri, der: key.certificate } }]
      : [];
  });
  // The CRL lies beside the certificate, so one connection brings both.
  await published.fetch(
    readableKeys.flatMap(({ krillCert: { uri, crlUri } }) => [uri, crlUri ?? uri]),
    readableKeys.map(({ key }) => key.manifestUri),
  );
  const ownKeyIds = new Set(readableKeys.map(({ krillCert }) => krillCert.id));
  const parentManifests = openParentManifests(ownKeyIds, published, validator, now);
  const { keysWithCerts, submitChain } = await parentManifests.fetch(async () => {
    const allKeys = readableKeys.map(({ key, krillCert }) => {
      const publishedCert = attempt(() => findPublishedCertificate(krillCert, published));
      const certToValidate = publishedCert instanceof Error ? krillCert : publishedCert;
      return { key, krillCert, publishedCert, certToValidate };
    });
    // If the parent's repository is unreachable, the chain above it cannot change the result.
    const certificates = allKeys
      .filter(({ publishedCert }) => !(publishedCert instanceof Unverifiable))
      .map(({ certToValidate }) => certToValidate);
    return { keysWithCerts: allKeys, ...(await fetchChains(certificates, published, validator)) };
  });
  const nowMs = now();

  return new Map(
    keysWithCerts.map(({ key, krillCert, publishedCert, certToValidate }) => {
      const chain =
        publishedCert instanceof Unverifiable ? publishedCert : submitChain(certToValidate);
      const lacksPublishedChain = publishedCert instanceof Error || chain instanceof Error;
      const submit = lacksPublishedChain ? null : chain.submit;
      const assertParentManifests = lacksPublishedChain ? null : parentManifests.submit(chain);
      const submitObject = (uri: string, der: Buffer): SubmittedObject => {
        const payloads = payloadsIn(uri, der);
        // `place` stores a file where rpki-client looks for its URI, and asks for no verdict.
        if (uri.endsWith('.crl')) validator.place(uri, der);
        const needsVerdict = payloads.length > 0 || uri === key.manifestUri;
        if (!needsVerdict) return objectWithoutPayloads;
        const signer = readCertificate(uri.endsWith('.cer') ? der : embeddedCertificate(der));
        // An older object may name a former URI of its CA's certificate.
        if (submit) validator.place(signer?.issuerUri, certToValidate.der);
        return {
          payloads,
          verdict: submit?.(uri, der) ?? null,
          flaw: checkSigner(signer, certToValidate, nowMs),
        };
      };
      const point = attempt(() =>
        readPublicationPoint(key.manifestUri, published, nowMs, submitObject),
      );
      const manifest = attempt(() => published.read(key.manifestUri));
      const isLatestManifestPublished =
        Buffer.isBuffer(manifest) && hashOf(manifest) === key.manifestHash;
      const certificates = { krillCert, publishedCert, chain, assertParentManifests };
      return [key, { ...certificates, point, isLatestManifestPublished }];
    }),
  );
}

const objectWithoutPayloads: SubmittedObject = { payloads: [], verdict: null, flaw: null };

function findPublishedCertificate(
  { uri, key }: CaCertificate,
  published: PublishedFiles,
): CaCertificate {
  const publishedCert = readPublishedCertificate(uri, published);
  if (publishedCert === null) throw new Rejected('withdrawn', `the parent does not publish ${uri}`);
  if (publishedCert.key.equals(key)) return publishedCert;
  throw new Rejected('withdrawn', `the parent's certificate ${uri} names another key`);
}

function checkSigner(
  signer: Certificate | undefined,
  ca: Certificate,
  nowMs: number,
): string | null {
  if (signer?.issuerId !== ca.id) return "is not of the CA's key";
  if (signer.notAfterMs <= nowMs) return 'has expired';
  return signer.notBeforeMs > nowMs ? 'is not valid yet' : null;
}
