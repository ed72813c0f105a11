import { X509Certificate } from 'node:crypto';
import { readdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { beforeAll, describe, expect, test } from '@jest/globals';
import type { KeyPair } from '@krillmanager/core';
import { dayMs } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { opensslCertificates } from './openssl-certificates.ts';

const names = ['krill.lab', 'rrdp.lab', '10.55.0.1', 'fd55::1'];
let scratch: string;
let tlsCa: KeyPair;
let server: KeyPair;

beforeAll(async () => {
  scratch = temporaryDirectory();
  const certificates = opensslCertificates({ scratch });
  tlsCa = await certificates.issueCa('Krill Manager cluster a/b=c', 3650);
  server = await certificates.server(tlsCa, names, 90);
});

const printed = async (pem: string, ...what: string[]) =>
  (await runCommand(['openssl', 'x509', '-noout', ...what], { input: pem })).stdout;

describe('opensslCertificates', () => {
  test('an authority that signs servers and nothing below them', async () => {
    const x509 = new X509Certificate(tlsCa.certificate);
    expect(x509.ca).toBe(true);
    expect(x509.subject).toBe('CN=Krill Manager cluster a/b=c');
    const text = await printed(tlsCa.certificate, '-ext', 'basicConstraints,keyUsage');
    expect(text).toContain('CA:TRUE, pathlen:0');
    expect(text).toContain('Certificate Sign, CRL Sign');
  });

  test('a server certificate that openssl verifies for each of its names', async () => {
    const [ca, pem] = [join(scratch, 'ca.pem'), join(scratch, 'server.pem')];
    await writeFile(ca, tlsCa.certificate);
    await writeFile(pem, server.certificate);
    const verify = (...name: string[]) =>
      runCommand([
        'openssl',
        'verify',
        '-x509_strict',
        '-purpose',
        'sslserver',
        '-CAfile',
        ca,
        ...name,
        pem,
      ]);
    await verify('-verify_hostname', 'krill.lab');
    await verify('-verify_ip', '10.55.0.1');
    await verify('-verify_ip', 'fd55::1');
    await expect(verify('-verify_hostname', 'other.lab')).rejects.toThrow('openssl: exit');
  });

  test('an authority that is renewed with its key still verifies the old certificates', async () => {
    const certificates = opensslCertificates({ scratch });
    const old = await certificates.issueCa('Authority', 10);
    const renewed = await certificates.issueCa('Authority', 3650, old.key);
    const before = await certificates.server(old, names, 5);
    const after = await certificates.server(renewed, names, 90);
    const [ca, pem] = [join(scratch, 'either.pem'), join(scratch, 'signed.pem')];
    for (const known of [old, renewed]) {
      for (const signed of [before, after]) {
        await writeFile(ca, known.certificate);
        await writeFile(pem, signed.certificate);
        await runCommand(['openssl', 'verify', '-x509_strict', '-CAfile', ca, pem]);
      }
    }
  });

  test('is P-256, for servers, with key identifiers, valid since five minutes ago', async () => {
    const x509 = new X509Certificate(server.certificate);
    expect(x509.publicKey.asymmetricKeyDetails).toEqual({ namedCurve: 'prime256v1' });
    expect(x509.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1']);
    const text = await printed(
      server.certificate,
      '-ext',
      'authorityKeyIdentifier,subjectKeyIdentifier',
    );
    expect(text).toMatch(/Subject Key Identifier[\s\S]*Authority Key Identifier/);
    const age = Date.now() - x509.validFromDate.getTime();
    expect(age).toBeGreaterThan(4 * 60_000);
    expect(age).toBeLessThan(7 * 60_000);
  });

  test('inspect tells its names and its end', async () => {
    const seen = await opensslCertificates().inspect(server.certificate);
    expect(seen.names).toEqual(names);
    expect(Math.abs(seen.notAfterMs - Date.now() - 90 * dayMs)).toBeLessThan(120_000);
  });

  test('a TLS server works with it, for a client that knows the authority only', async () => {
    const https = createServer({ cert: server.certificate, key: server.key.reveal() });
    await new Promise<void>((resolve) => https.listen(0, '127.0.0.1', resolve));
    const { port } = https.address() as AddressInfo;
    const authorized = await new Promise((resolve, reject) => {
      const options = {
        port,
        host: '127.0.0.1',
        servername: 'krill.lab',
        ca: tlsCa.certificate,
      };
      const socket = connect(options, () => {
        resolve(socket.authorized);
        socket.destroy();
      }).once('error', reject);
    });
    https.close();
    expect(authorized).toBe(true);
  });

  test('refuses an invalid name, and leaves no key behind', async () => {
    const certificates = opensslCertificates({ scratch });
    const bad = certificates.server(tlsCa, ['a.lab\nkeyUsage = keyCertSign'], 1);
    await expect(bad).rejects.toThrow('neither a DNS name nor an address');
    expect((await readdir(scratch)).filter((name) => name.startsWith('krillmanager-key'))).toEqual(
      [],
    );
  });
});
