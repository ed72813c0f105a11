import { X509Certificate } from 'node:crypto';
import { SocketAddress } from 'node:net';
import type { CertificateFacts } from '@krillmanager/core';

/** The DNS names of its SAN. Clients no longer read the subject's common name (RFC 9525). */
export const certificateNames = ({ subjectAltName = '' }: X509Certificate): readonly string[] =>
  subjectAltName
    .split(', ')
    .flatMap((entry) =>
      entry.startsWith('DNS:') ? [entry.slice('DNS:'.length).toLowerCase()] : [],
    );

/** @throws Error if the text is not a certificate. */
export function inspectCertificate(pem: string): CertificateFacts {
  const certificate = new X509Certificate(pem);
  return {
    notBeforeMs: certificate.validFromDate.getTime(),
    notAfterMs: certificate.validToDate.getTime(),
    names: alternativeNames(certificate.subjectAltName ?? ''),
  };
}

/** Whether the key of one certificate signed the other, both in PEM; false if either is invalid. */
export function isSignedBy(tlsCa: string, certificate: string): boolean {
  try {
    return new X509Certificate(certificate).verify(new X509Certificate(tlsCa).publicKey);
  } catch {
    return false;
  }
}

/** DNS names and addresses of a SAN in Node's format, e.g. "DNS:a.example, IP Address:10.0.0.1". */
function alternativeNames(printed: string): readonly string[] {
  return printed.split(', ').flatMap((entry) => {
    const [, kind, name = ''] = /^(DNS|IP Address):(.*)$/s.exec(entry) ?? [];
    if (kind === undefined) return [];
    return [kind === 'DNS' ? name : canonical(name)];
  });
}

const canonical = (address: string): string =>
  address.includes(':') ? new SocketAddress({ family: 'ipv6', address }).address : address;
