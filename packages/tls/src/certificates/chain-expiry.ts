/* A chain expires with the first certificate that clients need to verify it. */
import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { certificateNames } from './certificate-names.ts';
import { isSelfSigned, issuerName, issuersOf, subjectName } from './describe-chain.ts';

/** The server's own certificate comes first. */
export type CertificateChain = readonly [X509Certificate, ...X509Certificate[]];

/**
 * The certificate that expires first: the server's own, unless an issuer expires earlier. Other certificates
 * of the file do not count. Neither does a cross-signature of a public root, because clients have that root.
 */
export function firstToExpire(
  [leaf, ...others]: CertificateChain,
  isPublicRoot = hasKeyOfPublicRoot,
): X509Certificate {
  if (others.every(({ validToDate }) => validToDate >= leaf.validToDate)) return leaf;
  let first = leaf;
  for (const certificate of issuersOf(leaf, others)) {
    if (isPublicRoot(certificate)) break;
    if (certificate.validToDate < first.validToDate) first = certificate;
    if (isSelfSigned(certificate)) break;
  }
  return first;
}

const keyOf = ({ publicKey }: X509Certificate): string =>
  publicKey.export({ type: 'spki', format: 'der' }).toString('base64');

let publicRootKeys: ReadonlySet<string> | undefined;

/** The list is Node's, and not the system's, so that all nodes rank two chains alike. */
function hasKeyOfPublicRoot(certificate: X509Certificate): boolean {
  publicRootKeys ??= new Set(rootCertificates.map((pem) => keyOf(new X509Certificate(pem))));
  return publicRootKeys.has(keyOf(certificate));
}

/** What a TLS server has sent. @param leaf from `getPeerX509Certificate` */
export function sentChain(leaf: X509Certificate): CertificateChain {
  const { issuerCertificate: next } = leaf;
  return next === undefined ? [leaf] : [leaf, ...sentChain(next)];
}

/** What a server presents, for people. */
export function describeCertificate(chain: CertificateChain) {
  const [[leaf], first] = [chain, firstToExpire(chain)];
  return {
    names: certificateNames(leaf),
    issuer: issuerName(leaf),
    notAfter: first.validToDate.toISOString(),
    ...(first !== leaf && { expiringIssuer: subjectName(first) }),
  };
}
