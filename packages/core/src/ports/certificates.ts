import type { Secret } from '../base/secret.ts';

export interface GivenCertificate {
  readonly certificate: string;
  readonly key: Secret;
  readonly names: readonly string[];
  /** Possible faults that cannot be checked here, in sentences for the operator. */
  readonly warnings?: readonly string[];
}

export interface KeyPair {
  readonly certificate: string;
  readonly key: Secret;
}

export interface CertificateFacts {
  /** Milliseconds since the epoch. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** Only if an issuer in its chain expires before it. */
  readonly issuerNotAfterMs?: number;
  readonly names: readonly string[];
}

/** When clients begin to refuse a certificate with its chain. */
export const chainExpiryMs = (facts: CertificateFacts): number =>
  facts.issuerNotAfterMs ?? facts.notAfterMs;

/** Issues X.509 certificates (PEM, ECDSA P-256). A key never appears on a command line. */
export interface Certificates {
  /** A TLS CA of the cluster. With its old key, all that it signed stays valid. */
  issueCa(commonName: string, days: number, key?: Secret): Promise<KeyPair>;
  /** A server certificate with these DNS names and addresses in its SAN. */
  server(tlsCa: KeyPair, names: readonly string[], days: number): Promise<KeyPair>;
  inspect(certificate: string): Promise<CertificateFacts>;
  /** A new account key for ACME (PEM), and its thumbprint (RFC 7638). */
  accountKey(): Promise<{ readonly key: Secret; readonly thumbprint: string }>;
  /** Whether this TLS CA's key signed the certificate; false if the text is invalid. */
  isSignedBy(tlsCa: string, certificate: string): Promise<boolean>;
}
