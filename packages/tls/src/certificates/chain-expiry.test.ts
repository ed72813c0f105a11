import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { chainExpiryMs, dayMs, type KeyPair } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import {
  type CertificateChain,
  describeCertificate,
  firstToExpire,
  sentChain,
} from './chain-expiry.ts';
import { compareCertificates } from './compare-certificates.ts';
import { subjectName } from './describe-chain.ts';
import { trustedCas, verifyServerAt } from './judge-as-client.ts';
import { caExtensions, opensslCertificates } from './openssl-certificates.ts';
import { issueChain } from './testing/issue-chain.ts';
import { certificateTimeProblem } from './time-problem.ts';

/** Two certificates of the same intermediate. */
let expiring: KeyPair;
let renewed: KeyPair;
let root: KeyPair;
let server: KeyPair;
let laterServer: KeyPair;
beforeAll(async () => {
  const issuer = await issueChain(temporaryDirectory(), ['rrdp.example.net']);
  ({ root, intermediate: renewed } = issuer);
  const request = { commonName: 'Try Intermediate', extensions: caExtensions };
  expiring = await issuer.issue(root, { ...request, key: renewed.key }, { agoDays: 90, days: 95 });
  server = await issuer.server({ agoDays: 1, days: 300 });
  laterServer = await issuer.server({ days: 365 });
});

const parse = ({ certificate }: KeyPair) => new X509Certificate(certificate);
const chainOf = (leaf: KeyPair, ...others: KeyPair[]): CertificateChain => [
  parse(leaf),
  ...others.map(parse),
];
const fileOf = (...pairs: KeyPair[]) => pairs.map(({ certificate }) => certificate).join('');
const expiryOf = (pair: KeyPair) => parse(pair).validToDate.toISOString();

describe('an issuer that expires before the certificate', () => {
  test('gives its date to what a server presents', async () => {
    const tls = createServer({ cert: fileOf(server, expiring, root), key: server.key.reveal() });
    await once(tls.listen(0, '127.0.0.1'), 'listening');
    const { port } = tls.address() as AddressInfo;
    const client = connect({ port, host: '127.0.0.1', rejectUnauthorized: false });
    try {
      await once(client, 'secureConnect');
      const leaf = client.getPeerX509Certificate();
      expect(leaf && describeCertificate(sentChain(leaf))).toEqual({
        names: ['rrdp.example.net'],
        issuer: 'Try Intermediate',
        notAfter: expiryOf(expiring),
        expiringIssuer: 'Try Intermediate',
      });
      const view = { name: '127.0.0.1', trust: await trustedCas() };
      expect((await verifyServerAt('127.0.0.1', port, view)).certificates).toHaveLength(3);
    } finally {
      client.destroy();
      tls.close();
    }
  });

  test('gives its date to the stored file', async () => {
    const facts = await opensslCertificates().inspect(fileOf(server, expiring));
    expect(new Date(chainExpiryMs(facts)).toISOString()).toBe(expiryOf(expiring));
  });

  test.each([
    [0, /^the certificate of its issuer "Try Intermediate" expires at .* not renewed$/],
    [6, /^the certificate of its issuer "Try Intermediate" expired at /],
  ])('is reported in time: after %d days', (days, text) => {
    const problem = certificateTimeProblem(chainOf(server, expiring), Date.now() + days * dayMs);
    expect(problem).toMatch(text);
  });

  test('does not count beside its renewal, or outside the chain', () => {
    for (const chain of [chainOf(server, expiring, renewed), chainOf(root, expiring)])
      expect(certificateTimeProblem(chain, Date.now())).toBeNull();
  });

  test('does not count if clients have its key as a root', () => {
    const isRoot = (each: X509Certificate) => subjectName(each) === 'Try Intermediate';
    expect(subjectName(firstToExpire(chainOf(server, expiring), isRoot))).toBe('server');
  });
});

describe('of two chains', () => {
  const compare = (given: KeyPair[], served: KeyPair[]) =>
    compareCertificates(fileOf(...given), fileOf(...served), null);

  test('the one with the renewed issuer wins, and the other does not come back', () => {
    expect(compare([server, renewed], [server, expiring])).toBe('better');
    expect(compare([server, expiring], [server, renewed])).toBe('older');
    expect(compare([server, renewed], [laterServer, expiring])).toBe('better');
  });

  test('a new certificate with the expiring issuer wins only against that issuer', () => {
    expect(compare([laterServer, expiring], [server, expiring])).toBe('better');
    expect(compare([laterServer, expiring], [server, renewed])).toEqual({
      worse: expect.stringMatching(/^expires with its issuer "Try Intermediate" at /),
    });
  });

  test('an expiring issuer is better than none', () => {
    expect(compare([server, expiring], [server])).toBe('better');
    expect(compare([server], [server, expiring])).toEqual({
      worse: expect.stringMatching(/no chain/),
    });
  });
});
