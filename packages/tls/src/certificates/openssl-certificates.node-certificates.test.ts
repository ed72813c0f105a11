import { X509Certificate } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { type KeyPair, parseIp } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { nodeCertificates, opensslCertificates } from './openssl-certificates.ts';

const ip = parseIp('10.55.0.2');
let scratch: string;
let tlsCa: KeyPair;

beforeAll(async () => {
  scratch = temporaryDirectory();
  tlsCa = await opensslCertificates({ scratch }).issueCa('Krill Manager', 3650);
});

describe('the certificate of an agent', () => {
  test('is for both ends, for this node, for the key that asked', async () => {
    const certificates = nodeCertificates(scratch);
    const key = await certificates.newKey();
    const request = await certificates.request(key, ip);
    const x509 = new X509Certificate(await certificates.sign(tlsCa, request, ip, 90));
    expect(x509.subject).toBe('CN=10.55.0.2');
    expect(x509.subjectAltName).toBe('IP Address:10.55.0.2');
    expect(x509.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2']);
    expect(x509.checkIssued(new X509Certificate(tlsCa.certificate))).toBe(true);
    expect(request).not.toContain('PRIVATE');
    expect(await readdir(scratch)).toEqual([]);
  });

  test('contains the name that the signer gives, not the name in the request', async () => {
    const certificates = nodeCertificates(scratch);
    const request = await certificates.request(await certificates.newKey(), parseIp('fd55::9'));
    const x509 = new X509Certificate(await certificates.sign(tlsCa, request, ip, 90));
    expect(x509.subject).toBe('CN=10.55.0.2');
    expect(x509.subjectAltName).toBe('IP Address:10.55.0.2');
  });

  test('is not issued for an invalid or altered request', async () => {
    const certificates = nodeCertificates(scratch);
    const request = await certificates.request(await certificates.newKey(), ip);
    const other = await certificates.request(await certificates.newKey(), ip);
    // The beginning of one request with the signature of another, whose DER is about as long.
    const altered = [...request.split('\n').slice(0, 4), ...other.split('\n').slice(4)].join('\n');
    for (const text of ['nonsense', '', altered]) {
      await expect(certificates.sign(tlsCa, text, ip, 90)).rejects.toThrow('is not valid');
    }
  });
});
