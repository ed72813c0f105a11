/**
 * Builds the certificate chains from Krill's CA certificates up to their trust anchors, and submits
 * them to rpki-client. The audit has no TALs: it follows each certificate's issuer URI (AIA) up to
 * a self-signed one. rpki-client runs later, so a verdict is a function to call after that run.
 *
 * Invariant: `Rejected` means that relying parties reject the chain, too. If only this bottom-up
 * search fails, the error is `Unverifiable`, because relying parties work top-down and may still
 * succeed. `attempt` returns these two errors as values (an `Outcome`), and `orThrow` throws them.
 */

import { directoryOf, type PublishedFiles, Unverifiable } from '../fetch/published-files.ts';
import { type Certificate, readCertificate } from '../read-objects.ts';
import { attempt, type Outcome, orThrow, Rejected } from './rejected.ts';
import type { Submit, Validator, Verdict } from './rpki-client.ts';

export interface CaCertificate extends Certificate {
  readonly uri: string;
  readonly der: Buffer;
}

/** A submitted certificate, linked to its issuer. The trust anchor has no issuer. */
export interface Chain {
  readonly certificate: CaCertificate;
  /** Returns why rpki-client rejects the certificate, or null if it is valid. */
  readonly verdict: Verdict;
  readonly issuer: Chain | null;
  /** Submits another file for validation under this chain's trust anchor. */
  readonly submit: Submit;
}

/** A certificate, and the published certificate of the key that has signed it. */
export interface ChainLink {
  readonly certificate: CaCertificate;
  readonly issuer: CaCertificate;
}

/** rpki-client's limit. */
const maxChainDepth = 12;

/** Null if it is not published. @throws Unverifiable, Rejected */
export function readPublishedCertificate(
  uri: string,
  published: PublishedFiles,
): CaCertificate | null {
  const der = published.read(uri);
  if (der === null) return null;
  const certificate = readCertificate(der);
  if (certificate === undefined) throw new Rejected('chain', `${uri} is no certificate`);
  return { ...certificate, uri, der };
}

/**
 * Fetches the certificates and CRLs above Krill's certificates, up to the self-signed ones.
 * @returns the links of all chains, and a function that hands the chain of one certificate to
 *   rpki-client
 */
export async function fetchChains(
  certificates: readonly CaCertificate[],
  published: PublishedFiles,
  validator: Validator,
) {
  // Krill knows the current URIs of its own certificates. A child's AIA may still have an old one.
  const ownUriByKeyId = new Map(certificates.map(({ id, uri }) => [id, uri]));
  const issuerUriOf = (child: Certificate) =>
    child.issuerUri && (ownUriByKeyId.get(child.issuerId) ?? child.issuerUri);

  const links = await fetchAncestors(certificates, issuerUriOf, published);
  return { links, submitChain: createChainSubmitter(issuerUriOf, published, validator) };
}

/** Returns undefined for a trust anchor, which has no AIA. */
type IssuerUriOf = (child: Certificate) => string | undefined;

/** Fetches one level of issuers and CRLs at a time. Errors are reported later, at submission. */
async function fetchAncestors(
  certificates: readonly CaCertificate[],
  issuerUriOf: IssuerUriOf,
  published: PublishedFiles,
): Promise<readonly ChainLink[]> {
  const links: ChainLink[] = [];
  let level = certificates;
  for (let depth = 0; level.length > 0 && depth < maxChainDepth; depth += 1) {
    const uris = [...new Set(level.flatMap((child) => issuerUriOf(child) ?? []))];
    await published.fetch([...uris, ...level.flatMap(({ crlUri }) => crlUri ?? [])]);
    const issuers = uris.flatMap((uri) => {
      const certificate = attempt(() => readPublishedCertificate(uri, published));
      return certificate === null || certificate instanceof Error ? [] : [certificate];
    });
    const issuerByUri = new Map(issuers.map((issuer) => [issuer.uri, issuer]));
    for (const certificate of level) {
      const issuer = issuerByUri.get(issuerUriOf(certificate) ?? '');
      if (issuer?.id === certificate.issuerId) links.push({ certificate, issuer });
    }
    level = issuers;
  }
  return links;
}

/** The returned function submits a certificate after its issuers, and each issuer only once. */
function createChainSubmitter(
  issuerUriOf: IssuerUriOf,
  published: PublishedFiles,
  validator: Validator,
): (certificate: CaCertificate) => Outcome<Chain> {
  const chainByUri = new Map<string, Outcome<Chain>>();
  const issuerChainAt = (uri: string): Chain => {
    if (!chainByUri.has(uri)) {
      // This placeholder ends the recursion if certificates name each other as issuers.
      chainByUri.set(uri, new Unverifiable(`${uri} leads to no trust anchor`));
      const chain = attempt(() => submitIssuer(uri));
      chainByUri.set(uri, chain);
    }
    return orThrow(chainByUri.get(uri) as Outcome<Chain>);
  };

  const submitIssuer = (uri: string): Chain => {
    const certificate = readPublishedCertificate(uri, published);
    if (certificate === null) throw issuerMovedError(uri);
    const chain = submitChain(certificate);
    // Relying parties ignore a certificate that is outside its issuer's publication point.
    // A trust anchor has no issuer, so it is compared with itself and passes.
    const parentManifestUri = chain.issuer?.certificate.manifestUri ?? uri;
    if (directoryOf(parentManifestUri) !== directoryOf(uri)) throw issuerMovedError(uri);
    return chain;
  };

  const submitChain = (certificate: CaCertificate): Chain => {
    const { uri, der, key, crlUri, issuerId, issuerUri } = certificate;
    const currentIssuerUri = issuerUriOf(certificate);
    const issuer = currentIssuerUri ? issuerChainAt(currentIssuerUri) : null;
    if (issuer !== null) {
      if (issuer.certificate.id !== issuerId) throw issuerMovedError(issuer.certificate.uri);
      // rpki-client looks for the issuer under the AIA, even if that URI is outdated.
      validator.place(issuerUri, issuer.certificate.der);
      const crl = crlUri && published.read(crlUri);
      if (crl) validator.place(crlUri, crl);
    }
    const submit = issuer?.submit ?? validator.addTrustAnchor(uri, der, key);
    return { certificate, issuer, submit, verdict: submit(uri, der) };
  };
  return (certificate) => attempt(() => submitChain(certificate));
}

const issuerMovedError = (uri: string) =>
  new Unverifiable(`the issuer's certificate is no longer at ${uri}`);

/** @throws Rejected with the highest certificate that rpki-client rejects, or Unverifiable */
export function assertChainValid({ certificate: { uri, crlUri }, issuer, verdict }: Chain): void {
  if (issuer !== null) assertChainValid(issuer);
  const why = verdict();
  if (why === null) return;
  const text = `rpki-client rejects ${uri}: ${why}${why.includes('CRL') ? ` (${crlUri})` : ''}`;
  // Relying parties find the trust anchor by their TAL, and may get a newer one than this.
  throw issuer === null ? new Unverifiable(text) : new Rejected('chain', text);
}
