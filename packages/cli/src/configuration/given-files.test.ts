import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { messageOf, parseConfiguration, Secret, UserError } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { readGivenFiles } from './given-files.ts';

const names = ['krill.lab', 'rrdp.lab'];
const yearMs = 366 * 86_400_000;
let dir = '';
const at = (name: string): string => join(dir, name);

beforeAll(async () => {
  dir = temporaryDirectory();
  const now = opensslCertificates({ scratch: dir });
  const past = opensslCertificates({ scratch: dir, now: () => Date.now() - yearMs });
  const later = opensslCertificates({ scratch: dir, now: () => Date.now() + yearMs });
  const tlsCa = await now.issueCa('a test', 3650);
  const pairs = {
    good: await now.server(tlsCa, names, 90),
    wild: await now.server(tlsCa, ['*.lab'], 90),
    other: await now.server(tlsCa, ['other.lab'], 90),
    old: await past.server(tlsCa, names, 90),
    early: await later.server(tlsCa, names, 90),
  };
  for (const [name, { certificate, key }] of Object.entries(pairs)) {
    await writeFile(at(`${name}.pem`), certificate);
    await writeFile(at(`${name}.key`), key.reveal());
    await writeFile(at(`${name}-windows.pem`), asWindowsSaves(certificate));
    await writeFile(at(`${name}-windows.key`), asWindowsSaves(key.reveal()));
  }
  const secret = { mode: 0o600 };
  await writeFile(at('token'), 'a-token-of-twenty-six-chars\n', secret);
  await writeFile(at('token-windows'), asWindowsSaves('a-token-of-twenty-six-chars'), secret);
  await writeFile(at('short'), 'short\n', secret);
  await writeFile(at('lines'), 'a-token-of-twenty-six-chars\nand-another-line\n', secret);
  await writeFile(at('open'), 'a-token-of-twenty-six-chars\n', { mode: 0o644 });
});

const asWindowsSaves = (text: string): Buffer =>
  Buffer.from(`\ufeff${text.trimEnd().replaceAll('\n', '\r\n')}`, 'utf16le');

const configuration = (certificate: string, key: string, token?: string) =>
  parseConfiguration({
    file: {
      name: 'km.yaml',
      text: JSON.stringify({
        domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rrdp.lab' },
        krill: { mode: 'own', ...(token && { adminTokenFile: at(token) }) },
        tls: { mode: 'own', certificate: at(certificate), key: at(key) },
      }),
    },
  });

test('all faults of the files are reported at once', async () => {
  expect(await fault('none.pem', 'none.key', 'nothing')).toBe(
    [
      'krill.adminTokenFile: /nothing cannot be read: ENOENT',
      'tls.certificate: cannot read /none.pem: ENOENT',
      'tls.key: cannot read /none.key: ENOENT',
    ].join('; '),
  );
});

async function fault(certificate: string, key: string, token?: string): Promise<string> {
  const error: unknown = await readGivenFiles(configuration(certificate, key, token)).catch(
    (thrown: unknown) => thrown,
  );
  if (!(error instanceof UserError)) throw new Error('they were taken for good');
  expect(error.exitCode).toBe(2);
  return messageOf(error)
    .replaceAll(dir, '')
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'THEN');
}

describe('files that the configuration names', () => {
  test.each([
    ['good', 'token'],
    ['wild', 'token'],
    ['good-windows', 'token-windows'],
  ])('are read when they are right: %s, %s', async (name, token) => {
    const given = await readGivenFiles(configuration(`${name}.pem`, `${name}.key`, token));
    expect(given.adminToken?.reveal()).toBe('a-token-of-twenty-six-chars');
    expect(given.certificate?.certificate).toContain('BEGIN CERTIFICATE');
    expect(JSON.stringify(given)).not.toContain('PRIVATE');
  });

  test.each([
    ['good.pem', 'other.key', 'tls: /other.key is not the key of /good.pem'],
    ['old.pem', 'old.key', 'tls: /old.pem expired at THEN'],
    ['early.pem', 'early.key', 'tls: /early.pem is not valid before THEN'],
    [
      'other.pem',
      'good.key',
      'tls: /good.key is not the key of /other.pem\n  tls: /other.pem is not for krill.lab, but for other.lab\n  tls: /other.pem is not for rrdp.lab, but for other.lab',
    ],
    ['good.key', 'good.key', 'tls.certificate: /good.key does not hold a certificate in PEM'],
    ['good.pem', 'good.pem', 'tls.key: /good.pem does not hold an unencrypted private key in PEM'],
    ['none.pem', 'good.key', 'tls.certificate: cannot read /none.pem: ENOENT'],
  ])('are refused: %s with %s', async (certificate, key, message) => {
    expect(await fault(certificate, key)).toBe(message);
  });

  test('have a token that only root can read', async () => {
    expect(await fault('good.pem', 'good.key', 'open')).toMatch(
      /^krill\.adminTokenFile: \/open can be read by others \(mode 0644/,
    );
  });

  test.each(['short', 'lines'])('have a token in one line: not %s', async (file) => {
    expect(await fault('good.pem', 'good.key', file)).toBe(
      `krill.adminTokenFile: /${file} holds no token`,
    );
  });
});

describe('files for a public certificate authority', () => {
  const acme = (tlsCa: string, eabKeyFile: string) =>
    parseConfiguration({
      file: {
        name: 'km.yaml',
        text: JSON.stringify({
          domains: 'krill.lab',
          tls: {
            mode: 'acme',
            email: 'a@a.example',
            authority: at(tlsCa),
            eabKeyId: 'id',
            eabKeyFile: at(eabKeyFile),
          },
        }),
      },
    });

  test('are read when they are right', async () => {
    await writeFile(at('hmac'), 'a-key_in-base64url\n', { mode: 0o600 });
    const { acmeFiles } = await readGivenFiles(acme('good.pem', 'hmac'));
    expect(acmeFiles).toEqual({
      authority: expect.stringContaining('BEGIN CERTIFICATE'),
      eabKey: 'a-key_in-base64url',
    });
  });

  test('are refused together, with what is wrong', async () => {
    const error = await readGivenFiles(acme('good.key', 'open')).catch(messageOf);
    expect(error).toContain('good.key does not hold a certificate in PEM');
    expect(error).toContain('tls.eabKeyFile: ');
    expect(error).toContain('can be read by others');
  });
});

test("a backup's copies stand in for files that are not written yet", async () => {
  const [chain, key] = [
    await readFile(at('good.pem'), 'utf8'),
    await readFile(at('good.key'), 'utf8'),
  ];
  const texts = { 'new.pem': chain, 'new.key': key, eab: 'aGVsbG8' };
  const draftFiles = new Map(
    Object.entries(texts).map(([name, text]) => [at(name), new Secret(text)]),
  );
  const own = configuration('new.pem', 'new.key');
  expect((await readGivenFiles(own, { draftFiles })).certificate?.certificate).toBe(chain);
  const files = { authority: at('new.pem'), eabKeyId: 'a', eabKeyFile: at('eab') };
  const tls = {
    mode: 'acme',
    email: 'noc@example.net',
    directory: 'https://acme.lab/',
    ...files,
  } as const;
  const { acmeFiles } = await readGivenFiles({ ...own, tls }, { draftFiles });
  expect(acmeFiles).toEqual({ authority: chain, eabKey: 'aGVsbG8' });
});
