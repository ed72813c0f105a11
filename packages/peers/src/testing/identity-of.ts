import type { Ip, KeyPair } from '@krillmanager/core';
import { nodeCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import type { Identity } from '../cluster-port/identity.ts';

/** The identity of the agent at this address, made as in a cluster with this authority. */
export async function identityOf(ip: Ip, by: KeyPair, scratch: string): Promise<Identity> {
  const certificates = nodeCertificates(scratch);
  const key = await certificates.newKey();
  const certificate = await certificates.sign(by, await certificates.request(key, ip), ip, 90);
  return { key, certificate, tlsCa: by.certificate };
}
