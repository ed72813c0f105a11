import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { type CertificateChain, firstToExpire } from './chain-expiry.ts';
import { hasIssued, isPublic, isSelfSigned, issuersOf, subjectName } from './describe-chain.ts';
import { certificatesIn, chainIn } from './read-pair.ts';

/** Whether a key belongs to a certificate, both in PEM, and a TLS server would start with them. */
export function isPair(cert: string, key: string): boolean {
  try {
    createSecureContext({ cert, key });
    return new X509Certificate(cert).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

/**
 * How a certificate compares with the one in use. `better` replaces it, `older` and `same` are not
 * reported, and `worse` looks like a failed renewal.
 */
type Comparison = 'better' | 'same' | 'older' | 'unreadable' | { readonly worse: string };

/**
 * Compares two certificates with their chains. Nodes may have different files. If each file could be
 * better than the other, the nodes would replace each other's certificate for ever. So the rank
 * decides, which is the same on all nodes and at all times.
 * @param tlsCa the cluster's own TLS CA, whose certificates rank below the operator's
 */
export function compareCertificates(
  given: string,
  served: string,
  tlsCa: string | null,
): Comparison {
  const [candidate, inUse] = [chainIn(given), chainIn(served)];
  const [ownCa] = certificatesIn(tlsCa ?? '');
  if (candidate === null) return 'unreadable';
  if (inUse === null) return 'better';
  const [[leaf], [leafInUse]] = [candidate, inUse];
  const [rank, rankInUse] = [rankOf(candidate, ownCa), rankOf(inUse, ownCa)];
  const decidingIndex = rank.findIndex((value, index) => value !== rankInUse[index]);
  if (decidingIndex === -1) return 'same';
  const isHigher = (rank[decidingIndex] ?? 0) > (rankInUse[decidingIndex] ?? 0);
  const isSameLeaf = leaf.fingerprint256 === leafInUse.fingerprint256;
  // A certificate without its chain seems to last longer. It never replaces one that has a chain.
  if (hasIntermediate(inUse) && !hasIntermediate(candidate) && (isHigher || isSameLeaf))
    return { worse: 'has no chain, but the certificate in use has one' };
  if (isHigher || (isSameLeaf && hasIntermediate(candidate) && !hasIntermediate(inUse)))
    return 'better';
  if (leaf.validFromDate <= leafInUse.validFromDate) return 'older';
  const hasLowerIssuerRank = decidingIndex === 0;
  return { worse: hasLowerIssuerRank ? lowerOrigin : endsEarlier(candidate, inUse) };
}

/** The criteria, most important first; higher is better. The start date counts little, because TLS CAs backdate it. */
function rankOf(chain: CertificateChain, ownCa: X509Certificate | undefined): readonly number[] {
  const [leaf] = chain;
  const dates = [firstToExpire(chain).validToDate, leaf.validToDate, leaf.validFromDate];
  return [issuerRank(leaf, ownCa), ...dates.map(Number), chain.length];
}

/** 2: from a public TLS CA. 1: from another private one. 0: self-signed, or from the cluster's own TLS CA. */
function issuerRank(leaf: X509Certificate, ownCa: X509Certificate | undefined): number {
  if (isSelfSigned(leaf) || (ownCa !== undefined && hasIssued(ownCa, leaf))) return 0;
  return isPublic(leaf) ? 2 : 1;
}

const hasIntermediate = ([leaf, ...others]: CertificateChain): boolean =>
  issuersOf(leaf, others)
    .slice(1)
    .some((each) => !isSelfSigned(each));

const lowerOrigin =
  'is from a TLS CA that fewer clients know than the one of the certificate in use';

function endsEarlier(given: CertificateChain, served: CertificateChain): string {
  const [candidate, inUse] = [firstToExpire(given), firstToExpire(served)];
  const cause = candidate === given[0] ? '' : ` with its issuer "${subjectName(candidate)}"`;
  return `expires${cause} at ${candidate.validToDate.toISOString()}, before the one in use (${inUse.validToDate.toISOString()})`;
}
