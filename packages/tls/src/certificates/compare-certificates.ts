import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { hasIssued, isPublic, isSelfSigned, issuersOf } from './describe-chain.ts';
import { certificatesIn } from './read-pair.ts';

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
 * Compares two certificates with their chains. Nodes may have different files. If each file could
 * be better than the other, the nodes would replace each other's certificate for ever. So the rank
 * decides, which is the same on all nodes and at all times.
 * @param authority the cluster's own; its certificates rank below the operator's
 */
export function compareCertificates(
  given: string,
  served: string,
  authority: string | null,
): Comparison {
  const [ours, theirs] = [parsed(given), certificatesIn(served)];
  const [own] = certificatesIn(authority ?? '');
  const [leaf, other] = [ours[0], theirs[0]];
  if (leaf === undefined) return 'unreadable';
  if (other === undefined) return 'better';
  const [rank, present] = [rankOf(ours, own), rankOf(theirs, own)];
  const at = rank.findIndex((value, index) => value !== present[index]);
  if (at === -1) return 'same';
  const isHigher = (rank[at] ?? 0) > (present[at] ?? 0);
  const intermediates = intermediatesOf(ours).length;
  if (intermediates < intermediatesOf(theirs).length && intermediates === 0) {
    const renewed = isHigher || leaf.fingerprint256 === other.fingerprint256;
    if (renewed) return { worse: 'has no chain, but the certificate in use has one' };
  }
  if (isHigher) return 'better';
  if (leaf.validFromDate <= other.validFromDate) return 'older';
  return { worse: at === 0 ? lowerOrigin : endsEarlier(leaf, other) };
}

function parsed(text: string): readonly X509Certificate[] {
  try {
    return certificatesIn(text);
  } catch {
    return [];
  }
}

/** The first difference decides. The start counts less, because authorities backdate it. */
function rankOf(
  chain: readonly X509Certificate[],
  own: X509Certificate | undefined,
): readonly number[] {
  const [leaf] = chain;
  if (leaf === undefined) return [];
  const { validToDate, validFromDate } = leaf;
  return [originOf(leaf, own), validToDate.getTime(), validFromDate.getTime(), chain.length];
}

function originOf(leaf: X509Certificate, own: X509Certificate | undefined): number {
  if (isSelfSigned(leaf) || (own !== undefined && hasIssued(own, leaf))) return 0;
  return isPublic(leaf) ? 2 : 1;
}

const intermediatesOf = ([leaf, ...others]: readonly X509Certificate[]) =>
  leaf === undefined
    ? []
    : issuersOf(leaf, others)
        .slice(1)
        .filter((each) => !isSelfSigned(each));

const lowerOrigin =
  'is from a TLS CA that fewer clients know than the one of the certificate in use';

const endsEarlier = (given: X509Certificate, served: X509Certificate): string =>
  `expires at ${given.validToDate.toISOString()}, before the one in use (${served.validToDate.toISOString()})`;
