import { directoryOf, OutOfReach, type PublishedFiles } from './published-files.ts';
import { type Certificate, readCertificate } from './read-objects.ts';
import { attempt, type Outcome, orThrow, Rejected } from './rejected.ts';
import type { Submit, Validator, Verdict } from './rpki-client.ts';

export interface CaCertificate extends Certificate {
  readonly uri: string;
  readonly der: Buffer;
}

/** A certificate that rpki-client has got, with all above it. */
export interface Chain {
  readonly certificate: CaCertificate;
  readonly verdict: Verdict;
  readonly issuer: Chain | null;
  readonly submit: Submit;
}

/** rpki-client's limit. */
const deepest = 12;

/** Null if it is not published. @throws OutOfReach, Rejected */
export function certificateAt(uri: string, published: PublishedFiles): CaCertificate | null {
  const der = published.read(uri);
  if (der === null) return null;
  const found = readCertificate(der);
  if (found === undefined) throw new Rejected('chain', `${uri} is no certificate`);
  return { ...found, uri, der };
}

/**
 * Fetches the certificates and CRLs above Krill's certificates, up to the self-signed ones.
 * @returns a function that hands the chain of one of them to rpki-client
 */
export async function fetchChains(
  certificates: readonly CaCertificate[],
  published: PublishedFiles,
  validator: Validator,
): Promise<(certificate: CaCertificate) => Outcome<Chain>> {
  // Krill knows the present URIs of its own certificates. Their children may name former ones.
  const ownUris = new Map(certificates.map(({ id, uri }) => [id, uri]));
  const issuerOf = (child: Certificate) =>
    child.issuerUri && (ownUris.get(child.issuerId) ?? child.issuerUri);

  for (let [level, depth] = [certificates, 0]; level.length > 0 && depth < deepest; depth += 1) {
    const uris = [...new Set(level.flatMap((each) => issuerOf(each) ?? []))];
    await published.fetch([...uris, ...level.flatMap(({ crlUri }) => crlUri ?? [])]);
    level = uris
      .map((uri) => attempt(() => certificateAt(uri, published)))
      .flatMap((found) => (found === null || found instanceof Error ? [] : [found]));
  }

  const issuers = new Map<string, Outcome<Chain>>();
  const issuerAt = (uri: string): Chain => {
    if (!issuers.has(uri)) {
      issuers.set(uri, new OutOfReach(`${uri} leads to no trust anchor`));
      issuers.set(
        uri,
        attempt(() => submitIssuer(uri)),
      );
    }
    return orThrow(issuers.get(uri) as Outcome<Chain>);
  };

  const submitIssuer = (uri: string): Chain => {
    const found = certificateAt(uri, published);
    if (found === null) throw outdated(uri);
    const chain = submitChain(found);
    // A copy outside its issuer's publication point is not what validators take.
    const point = chain.issuer?.certificate.manifestUri ?? uri;
    if (directoryOf(point) !== directoryOf(uri)) throw outdated(uri);
    return chain;
  };

  const submitChain = (certificate: CaCertificate): Chain => {
    const { uri, der, key, crlUri, issuerId, issuerUri } = certificate;
    const above = issuerOf(certificate);
    const issuer = above ? issuerAt(above) : null;
    if (issuer !== null) {
      if (issuer.certificate.id !== issuerId) throw outdated(issuer.certificate.uri);
      validator.place(issuerUri, issuer.certificate.der);
      const crl = crlUri && published.read(crlUri);
      if (crl) validator.place(crlUri, crl);
    }
    const submit = issuer?.submit ?? validator.trust(uri, der, key);
    return { certificate, issuer, submit, verdict: submit(uri, der) };
  };
  return (certificate) => attempt(() => submitChain(certificate));
}

/** Validators come from the top, and do not use the URI by which a certificate names its issuer. */
const outdated = (uri: string) => new OutOfReach(`the issuer's certificate is no longer at ${uri}`);

/** @throws Rejected with the highest certificate that rpki-client rejects, or OutOfReach */
export function requireValid({ certificate: { uri, crlUri }, issuer, verdict }: Chain): void {
  if (issuer !== null) requireValid(issuer);
  const why = verdict();
  if (why === null) return;
  const text = `rpki-client rejects ${uri}: ${why}${why.includes('CRL') ? ` (${crlUri})` : ''}`;
  // Validators get a trust anchor by their TAL, perhaps a newer one.
  throw issuer === null ? new OutOfReach(text) : new Rejected('chain', text);
}
