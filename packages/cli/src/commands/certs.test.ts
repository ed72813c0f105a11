import { expect, test } from '@jest/globals';
import type { NodeStatus } from '@krillmanager/core';
import { parseIp } from '@krillmanager/core';
import { certificatesOf, certificatesText } from './certs.ts';

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.30'].map(parseIp);
const [first, second, third] = nodes;
const certificate = {
  names: ['krill.example.net', 'rrdp.example.net'],
  issuer: 'R12',
  notAfter: '2027-03-01T10:20:30.000Z',
  renewAt: '2027-02-01T01:02:03.000Z',
};
const status = (change: object) => change as NodeStatus;

test('each node is listed with its certificate, and also without one', () => {
  const answers = new Map([
    [first ?? parseIp('::1'), status({ certificate })],
    [second ?? parseIp('::1'), status({ certificate: { ...certificate, renewAt: null } })],
  ]);
  const found = certificatesOf(nodes, answers);
  expect(found[0]).toEqual({ node: first, ...certificate });
  expect(found[2]).toEqual({
    node: third,
    names: null,
    issuer: null,
    notAfter: null,
    renewAt: null,
  });
  expect(certificatesText(found)).toMatchInlineSnapshot(`
"  10.0.0.1   from R12                                            until 2027-03-01 10:20 UTC  renewal 2027-02-01 01:02 UTC  krill.example.net rrdp.example.net
  10.0.0.2   from R12                                            until 2027-03-01 10:20 UTC  no date of renewal            krill.example.net rrdp.example.net
  10.0.0.30  presents no certificate: see "krillmanager status"
"
`);
});

test('an issuer that expires first is named', () => {
  const found = [{ node: parseIp('10.0.0.1'), ...certificate, expiringIssuer: 'Example Root' }];
  expect(certificatesText(found)).toContain(
    'until 2027-03-01 10:20 UTC, when "Example Root" expires',
  );
});
