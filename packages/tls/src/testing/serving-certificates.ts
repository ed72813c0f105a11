import { krillTlsName } from '@krillmanager/core';
import { opensslCertificates } from '../certificates/openssl-certificates.ts';

/** The certificates of NGINX and of Krill's own port, all in PEM. */
export interface ServingCertificates {
  readonly authority: string;
  readonly server: string;
  readonly key: string;
  readonly krill: { readonly certificate: string; readonly key: string };
}

/** Issues certificates for these names, like the cluster's own authority. */
export async function servingCertificates(names: readonly string[]): Promise<ServingCertificates> {
  const certificates = opensslCertificates();
  const tlsCa = await certificates.issueCa('Test', 10);
  const server = await certificates.server(tlsCa, names, 10);
  const krill = await certificates.server(tlsCa, [krillTlsName], 10);
  return {
    authority: tlsCa.certificate,
    server: server.certificate,
    key: server.key.reveal(),
    krill: { certificate: krill.certificate, key: krill.key.reveal() },
  };
}
