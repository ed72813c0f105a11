import { createPrivateKey, X509Certificate } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { type KeyPair, messageOf } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { caExtensions, serverExtensions } from './openssl-certificates.ts';
import { readPair } from './read-pair.ts';
import { type Chain, issueChain, publicPolicy } from './testing/issue-chain.ts';

const domains = ['krill.example.net', 'rrdp.example.net'];
let dir = '';
let chain: Chain;
let server: KeyPair;
let whole = '';

beforeAll(async () => {
  dir = temporaryDirectory();
  chain = await issueChain(dir, domains);
  server = await chain.server();
  whole = server.certificate + chain.intermediate.certificate;
});

interface Found {
  readonly fault?: string;
  readonly warnings?: readonly string[] | undefined;
  readonly certificate?: string;
}

/** The verdict on a certificate's file, without its directory. */
async function judge(
  certificate: string | Uint8Array,
  key: string = server.key.reveal(),
  served?: string,
): Promise<Found> {
  const files = { certificate: join(dir, 'x.pem'), key: join(dir, 'x.key') };
  await writeFile(files.certificate, certificate);
  await writeFile(files.key, key);
  const plain = (text: string) => text.replaceAll(`${dir}/`, '').replaceAll(/\d{4}-\S+Z/g, 'THEN');
  try {
    const given = await readPair(files, domains, served);
    return { warnings: given.warnings?.map(plain), certificate: given.certificate };
  } catch (error) {
    return { fault: plain(messageOf(error)) };
  }
}

const locked = ({ key }: KeyPair): string =>
  createPrivateKey(key.reveal())
    .export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' })
    .toString();

const expiredIntermediate = async (): Promise<string> => {
  const { root, intermediate, issue } = chain;
  const request = { commonName: 'Try Intermediate', extensions: caExtensions };
  const times = { days: 90, agoDays: 100 };
  return (await issue(root, { ...request, key: intermediate.key }, times)).certificate;
};

const forClients = (): Promise<KeyPair> => {
  const extensions = serverExtensions(domains).map((line) => line.replace('server', 'client'));
  return chain.issue(chain.intermediate, { commonName: 'client', extensions });
};

const selfSigned = (): Promise<KeyPair> => {
  const extensions = serverExtensions(domains).filter((line) => !line.startsWith('authorityKey'));
  return chain.issue(null, { commonName: 'server', extensions });
};

describe('a certificate with its chain', () => {
  test('and its own root is accepted, also if this machine does not know that root', async () => {
    expect(await judge(whole)).toEqual({ certificate: whole });
  });

  test('of a known authority is accepted without the root', async () => {
    const before = process.env.SSL_CERT_FILE;
    process.env.SSL_CERT_FILE = join(dir, 'known.pem');
    await writeFile(process.env.SSL_CERT_FILE, chain.root.certificate);
    try {
      expect(await judge(whole)).toEqual({ certificate: whole });
      const { warnings = [] } = await judge(server.certificate);
      expect(warnings).toHaveLength(1);
    } finally {
      if (before === undefined) delete process.env.SSL_CERT_FILE;
      else process.env.SSL_CERT_FILE = before;
    }
  });

  test.each<[string, (text: string) => string | Uint8Array]>([
    ['with the line ends of Windows', (text) => text.replaceAll('\n', '\r\n')],
    ['with a byte order mark', (text) => `\ufeff${text}`],
    ['in UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['with text around it', (text) => `Bag Attributes\n  name: x\n${text}\nthe end`],
    ['with spaces of a web page', (text) => text.replaceAll('\n', '\u00a0\n  ')],
    ['with its key in the same file', (text) => server.key.reveal() + text],
    ['with its root', (text) => text + chain.root.certificate],
  ])('is taken %s', async (_how, saved) => {
    const { fault, certificate } = await judge(saved(whole));
    expect(fault).toBeUndefined();
    expect(certificate?.startsWith(whole)).toBe(true);
    expect(certificate).not.toContain('PRIVATE');
  });
});

describe('a certificate without its intermediate', () => {
  const lacks =
    /^tls: x\.pem comes without the certificate of "Try Intermediate", the intermediate/;

  test('may have an unknown root, and is accepted with a warning', async () => {
    const { fault, warnings = [] } = await judge(server.certificate);
    expect(fault).toBeUndefined();
    expect(warnings[0]).toMatch(/^tls: x\.pem ends at "Try Intermediate", which this server/);
  });

  test('is refused if the certificate in use has its intermediate', async () => {
    const renewed = await chain.server();
    const key = renewed.key.reveal();
    expect((await judge(renewed.certificate, key, whole)).fault).toMatch(lacks);
  });

  test('is refused when a public authority signed it, with where to get it', async () => {
    const uri = 'http://authority.example.net/r1.der';
    const extensions = [publicPolicy, `authorityInfoAccess = caIssuers;URI:${uri}`];
    const { certificate, key } = await chain.server({ extensions });
    const { fault } = await judge(certificate, key.reveal());
    expect(fault).toMatch(lacks);
    expect(fault).toContain(`(it is at ${uri})`);
  });

  test('is refused with the root in its place', async () => {
    expect((await judge(server.certificate + chain.root.certificate)).fault).toMatch(lacks);
  });
});

describe('these faults are reported', () => {
  test.each<[string, () => Promise<Found>, string]>([
    [
      'the order',
      () => judge(chain.intermediate.certificate + server.certificate),
      'tls: x.pem has its certificates in the wrong order: "server" belongs first, then "Try Intermediate"',
    ],
    [
      'an authority for a server',
      () => judge(chain.intermediate.certificate, chain.intermediate.key.reveal()),
      'tls: x.pem begins with the certificate of a TLS CA, "Try Intermediate", not of a server\n  tls: x.pem has no DNS name in its subjectAltName, and clients look nowhere else',
    ],
    [
      "an authority's key",
      () => judge(whole, chain.intermediate.key.reveal()),
      'tls: x.key is not the key of x.pem',
    ],
    [
      'a locked key',
      () => judge(whole, locked(server)),
      'tls.key: the key in x.key is locked with a passphrase, which NGINX cannot ask for',
    ],
    [
      'an intermediate that has expired',
      async () => judge(server.certificate + (await expiredIntermediate())),
      'tls: x.pem would be refused by clients: the certificate of "Try Intermediate" in it expired at THEN',
    ],
    [
      'a certificate for clients',
      async () => {
        const { certificate, key } = await forClients();
        return judge(certificate, key.reveal());
      },
      'tls: x.pem would be refused by clients: it is not for servers (extendedKeyUsage)',
    ],
    [
      'a binary file',
      () => judge(new X509Certificate(server.certificate).raw),
      'tls.certificate: x.pem does not hold a certificate in PEM',
    ],
  ])('%s', async (_what, judged, fault) => {
    expect(await judged()).toEqual({ fault });
  });

  test.each([
    ['-----BEGIN CERTIFICATE REQUEST-----', /holds the request/],
    ['-----BEGIN PKCS7-----', /openssl pkcs7/],
    ['-----BEGIN PRIVATE KEY-----', /mixed up/],
    [Buffer.from([0x30, 0x82, 0xff]), /openssl x509 -inform der .*openssl pkcs12/],
    ['hello', /see what is in it/],
  ])('what to do with %j', async (content, hint) => {
    const file = join(dir, 'other.pem');
    await writeFile(file, content);
    const read = readPair({ certificate: file, key: join(dir, 'x.key') }, domains);
    await expect(read).rejects.toMatchObject({ hint: expect.stringMatching(hint) });
  });

  test('a wildcard, which is accepted', async () => {
    const { certificate, key } = await chain.server({ names: ['*.example.net'] });
    const { warnings = [] } = await judge(
      certificate + chain.intermediate.certificate,
      key.reveal(),
    );
    expect(warnings[0]).toMatch(/^tls: x\.pem has only a wildcard for krill\.example\.net, rrdp/);
  });

  test('a self-signed certificate, which is accepted', async () => {
    const { certificate, key } = await selfSigned();
    const { fault, warnings = [] } = await judge(certificate, key.reveal());
    expect(fault).toBeUndefined();
    expect(warnings[0]).toMatch(/is self-signed/);
  });
});
