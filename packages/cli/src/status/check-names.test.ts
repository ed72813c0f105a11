import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { checkNames, describeName } from './check-names.ts';

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp);
const domains = { krill: 'one.example', rrdp: 'one.example', rsync: 'one.example' };

test.each<[string, readonly string[] | null, RegExp | null]>([
  ['all servers', nodes, null],
  ['one server', ['10.0.0.2'], null],
  ['a balancer, or a CDN', ['192.0.2.7', '2001:db8::7'], null],
  ['servers, over both families', ['10.0.0.1', '2001:db8::1'], null],
  ['a server that was removed, too', ['10.0.0.1', '10.0.0.9'], /10\.0\.0\.9 outside the cluster/],
  ['nothing, because the resolver is slow', [], null],
  ['nothing', null, /finds no address for one\.example/],
])('a name that leads to %s', async (_what, addresses, expected) => {
  const notes = await checkNames(domains, nodes, async () => {
    if (addresses === null) throw new Error('ENOTFOUND');
    return addresses;
  });
  expect(notes).toHaveLength(expected === null ? 0 : 1);
  if (expected !== null) expect(notes[0]).toMatch(expected);
});

test.each([
  ['its own address', '192.0.2.1', '192.0.2.1', true],
  ['a public address, behind NAT', '10.0.0.1 172.17.0.1 2001:db8::1', '192.0.2.1', true],
  [
    "a public address, behind a carrier's NAT",
    '100.64.0.1 127.0.0.1',
    '192.0.2.1 2001:db8::7',
    true,
  ],
  ['loopback, by /etc/hosts', '192.0.2.1', '127.0.1.1', true],
  ['another public address than its own', '192.0.2.1 172.17.0.1', '192.0.2.7', false],
  ['another private address', '10.0.0.1', '10.0.0.7', false],
  ['another IPv6 address', '2001:db8::1 172.17.0.1', '2001:db8::7', false],
])('the wizard and a name that leads to %s', async (_, own, found, isExpected) => {
  const described = await describeName('one.example', own.split(' ').map(parseIp), async () =>
    found.split(' '),
  );
  expect(described.isExpected).toBe(isExpected);
});
