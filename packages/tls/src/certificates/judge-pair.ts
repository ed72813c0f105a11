import type { KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { covers, messageOf } from '@krillmanager/core';
import { certificateNames } from './certificate-names.ts';
import type { CertificateChain } from './chain-expiry.ts';
import { isSelfSigned, issuersOf, subjectName } from './describe-chain.ts';
import {
  type ClientVerdict,
  judgeAsClient,
  trustedCas,
  verifyPair,
  verifyServer,
} from './judge-as-client.ts';

/** A certificate chain with its private key, before NGINX serves it. */
export interface StagedPair {
  /** In the order of their file. */
  readonly certificates: CertificateChain;
  readonly key: KeyObject;
}

interface PairVerdict {
  /** Why clients or NGINX would refuse it. */
  readonly faults: readonly string[];
  /** Possible faults that cannot be decided here. */
  readonly warnings: readonly string[];
}

/** Whether a key belongs to a server's certificate, or to a TLS CA's certificate that comes first. */
export const isServersKey = ({ certificates, key }: StagedPair): boolean =>
  certificates.some((each) => isOfServer(each, { certificates, key }));

const isOfServer = (each: X509Certificate, { certificates, key }: StagedPair): boolean =>
  each.checkPrivateKey(key) && (each === certificates[0] || !each.ca);

/**
 * Checks a pair as a TLS client of these domains does. Each message lacks its subject: callers put the file name first.
 * @param served certificates that clients get today
 */
export async function judgePair(
  staged: StagedPair,
  domains: readonly string[],
  served: readonly X509Certificate[] = [],
): Promise<PairVerdict> {
  const { certificates, key } = staged;
  const leaf = certificates.find((each) => isOfServer(each, staged)) ?? certificates[0];
  const orderFaults = orderFault(certificates, leaf);
  const faults = [...orderFaults, ...timeFaults(leaf), ...nameFaults(leaf, domains)];
  const warnings = wildcardWarnings(leaf, domains);
  if (faults.length > 0 || !leaf.checkPrivateKey(key)) return { faults, warnings };
  const pair = { cert: certificates.join(''), key: key.export({ type: 'pkcs8', format: 'pem' }) };
  try {
    const { fault, warning } = await judgeAsClient((view) => verifyPair(pair, view), {
      name: domains[0] ?? '',
      trust: await trustedCas(),
      served,
    });
    return { faults: fault ? [fault] : [], warnings: warning ? [...warnings, warning] : warnings };
  } catch (error) {
    return { faults: [`would be refused by NGINX: ${messageOf(error)}`], warnings };
  }
}

function orderFault(certificates: readonly X509Certificate[], leaf: X509Certificate): string[] {
  const [first] = certificates;
  if (first !== leaf) {
    const others = certificates.filter((each) => each !== leaf);
    const [own, ...rest] = issuersOf(leaf, others).map((each) => `"${subjectName(each)}"`);
    const then = rest.length === 0 ? '' : `, then ${rest.join(', then ')}`;
    return [`has its certificates in the wrong order: ${own} belongs first${then}`];
  }
  if (!first.ca || isSelfSigned(first)) return [];
  return [`begins with the certificate of a TLS CA, "${subjectName(first)}", not of a server`];
}

function timeFaults({ validFromDate, validToDate }: X509Certificate): string[] {
  if (validToDate.getTime() < Date.now()) return [`expired at ${validToDate.toISOString()}`];
  if (validFromDate.getTime() <= Date.now()) return [];
  return [`is not valid before ${validFromDate.toISOString()}`];
}

function nameFaults(leaf: X509Certificate, domains: readonly string[]): string[] {
  const names = certificateNames(leaf);
  if (names.length === 0) {
    return ['has no DNS name in its subjectAltName, and clients look nowhere else'];
  }
  return domains
    .filter((domain) => !covers(names, domain))
    .map((domain) => `is not for ${domain}, but for ${names.join(', ')}`);
}

function wildcardWarnings(leaf: X509Certificate, domains: readonly string[]): string[] {
  const names = certificateNames(leaf);
  const matches = domains.filter((domain) => !names.includes(domain) && covers(names, domain));
  if (matches.length === 0) return [];
  return [
    `has only a wildcard for ${matches.join(', ')}: RFC 8182 advises a repository against that`,
  ];
}

interface ServerToJudge {
  readonly port: number;
  /** The names that clients use. */
  readonly names: readonly string[];
  /** PEM of the only TLS CA that clients trust; null: those that clients usually know. */
  readonly tlsCa: string | null;
}

/**
 * Connects to a server on this machine by each of its names, and verifies it as clients do.
 * @throws Error if there is no handshake
 */
export async function judgeServer(server: ServerToJudge): Promise<ClientVerdict> {
  const { port, names, tlsCa } = server;
  const trust = tlsCa === null ? await trustedCas() : createSecureContext({ ca: tlsCa });
  const foreignCaVerdict = {
    fault: "is not from the cluster's own TLS CA, the only one that clients trust",
  };
  const judgeEnd = tlsCa === null ? {} : { judgeEnd: () => foreignCaVerdict };
  const verdicts = await Promise.all(
    names.map((name) =>
      judgeAsClient((view) => verifyServer(port, view), { name, trust, ...judgeEnd }),
    ),
  );
  // Usually, one certificate covers all names.
  const faults = new Set(verdicts.flatMap(({ fault = [] }) => fault));
  if (faults.size > 0) return { fault: [...faults].join('; it ') };
  const [warning] = verdicts.flatMap(({ warning: text = [] }) => text);
  return warning === undefined ? {} : { warning };
}
