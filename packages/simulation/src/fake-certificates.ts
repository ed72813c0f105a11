import { type Certificates, type Clock, dayMs, type KeyPair, Secret } from '@krillmanager/core';

interface Content {
  readonly names: readonly string[];
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly serial: number;
  readonly issuer: number | null;
}

/** Certificates that contain only their description. Each has its own serial number. */
export function fakeCertificates(clock: Clock): Certificates {
  let serial = 0;
  const issue = (names: readonly string[], days: number, issuer: number | null): KeyPair => {
    serial += 1;
    const notBeforeMs = clock.now();
    const notAfterMs = notBeforeMs + days * dayMs;
    const content: Content = { names, notBeforeMs, notAfterMs, serial, issuer: issuer ?? serial };
    return { certificate: JSON.stringify(content), key: new Secret(`key ${serial}`) };
  };
  return {
    issueCa: async (commonName, days) => issue([commonName], days, null),
    server: async (tlsCa, names, days) => {
      const { serial: issuer } = parse(tlsCa.certificate);
      if (tlsCa.key.reveal() !== `key ${issuer}`) throw new Error('key values mismatch');
      return issue(names, days, issuer);
    },
    inspect: async (certificate) => {
      const { names, notBeforeMs, notAfterMs } = parse(certificate);
      return { names, notBeforeMs, notAfterMs };
    },
    accountKey: async () => {
      serial += 1;
      return { key: new Secret(`key ${serial}`), thumbprint: `thumbprint${serial}` };
    },
    isSignedBy: async (tlsCa, certificate) => parse(certificate).issuer === parse(tlsCa).serial,
  };
}

const parse = (certificate: string): Content => JSON.parse(certificate) as Content;

/** Whether this authority issued the certificate, and the key belongs to it. */
export function fits(certificate: string, key: string, tlsCa: string): boolean {
  const { serial, issuer } = parse(certificate);
  return issuer === parse(tlsCa).serial && key === `key ${serial}`;
}

export const isFakePair = (certificate: string, key: string): boolean =>
  key === `key ${parse(certificate).serial}`;
