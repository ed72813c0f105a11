import type { X509Certificate } from 'node:crypto';

/**
 * The end of a chain that leads to no TLS CA known to this machine:
 * - `self-signed`: the certificate signed itself;
 * - `private`: a TLS CA that clients may know, after a complete chain;
 * - `missing`: the certificate of an intermediate CA is missing, and clients do not have it;
 * - `unsure`: the last CA may be an intermediate or a root.
 */
export interface ChainEnd {
  readonly kind: 'self-signed' | 'private' | 'missing' | 'unsure';
  /** The TLS CA that the chain leads to. */
  readonly issuer: string;
  /** The address of the issuer's certificate, as the last certificate states it. */
  readonly source: string | null;
}

/**
 * The chain from the server's certificate upwards, as far as the certificates are available. Of an
 * issuer that was renewed, it has the certificate that expires last.
 */
export function issuersOf(
  leaf: X509Certificate,
  others: readonly X509Certificate[],
): readonly X509Certificate[] {
  const path = [leaf];
  const latestFirst = others.toSorted((a, b) => b.validToDate.getTime() - a.validToDate.getTime());
  for (let last: X509Certificate | undefined = leaf; last !== undefined;) {
    const signed: X509Certificate = last;
    last = latestFirst.find((each) => !path.includes(each) && hasIssued(each, signed));
    if (last !== undefined) path.push(last);
  }
  return path;
}

/**
 * Distinguishes a missing intermediate certificate from a root that only this machine does not
 * know.
 * @param served certificates that clients get today; the missing one may be among them
 */
export function endOfChain(
  certificates: readonly X509Certificate[],
  served: readonly X509Certificate[] = [],
): ChainEnd {
  const [leaf, ...others] = certificates;
  if (leaf === undefined) throw new Error('no certificate');
  const path = issuersOf(leaf, others);
  const top = path.at(-1) ?? leaf;
  const end = (kind: ChainEnd['kind']): ChainEnd => ({
    kind,
    issuer: issuerName(top),
    source: sourceOf(top),
  });
  if (isSelfSigned(top)) return end(top === leaf ? 'self-signed' : 'private');
  if (served.some((each) => !isSelfSigned(each) && hasIssued(each, top))) return end('missing');
  // This machine may know the root of a public TLS CA only under its successor's name.
  if (path.length > 1) return end(isPublic(leaf) ? 'unsure' : 'private');
  // A public root signs no servers. Other certificates in the file belong to another chain.
  return end(isPublic(leaf) || others.length > 0 ? 'missing' : 'unsure');
}

const sourceOf = ({ infoAccess }: X509Certificate): string | null =>
  /^CA Issuers - URI:(http:\/\/[\x21-\x7e]+)$/m.exec(infoAccess ?? '')?.[1] ?? null;

export const hasIssued = (tlsCa: X509Certificate, signed: X509Certificate): boolean =>
  signed.checkIssued(tlsCa) && signed.verify(tlsCa.publicKey);

/** True also for a server's certificate. Its key then may sign no other certificate. */
export const isSelfSigned = (certificate: X509Certificate): boolean =>
  certificate.issuer === certificate.subject && certificate.verify(certificate.publicKey);

/** The DER of 2.23.140.1, the parent of the CA/Browser Forum's policies. */
const publicPolicies = Buffer.from([0x67, 0x81, 0x0c, 0x01]);

/** Only server certificates of public TLS CAs contain such a policy, and all of them do. */
export const isPublic = ({ raw }: X509Certificate): boolean => raw.includes(publicPolicies);

/** The name for messages: the common name, or else the whole name in one line. */
export const subjectName = ({ subject }: X509Certificate): string => shortName(subject);
export const issuerName = ({ issuer }: X509Certificate): string => shortName(issuer);

function shortName(name: string | undefined): string {
  const lines = (name ?? '').split('\n');
  const common = lines.find((line) => line.startsWith('CN='));
  return common?.slice('CN='.length) ?? lines.join(', ');
}
