import { expect, test } from '@jest/globals';
import { parseRoaText } from '@krillmanager/audit/roa-text';
import { parseIp } from '@krillmanager/core';
import { warnOfOwnAddresses } from './own-addresses.ts';

const domains = { krill: 'krill.example', rrdp: 'rrdp.example', rsync: 'rsync.example' };
const repository = { domains, nodes: [parseIp('198.51.100.1')] };
const dns: Record<string, string[]> = {
  'krill.example': ['203.0.113.1'],
  'rrdp.example': ['192.0.2.1', '2001:db8::1'],
  'rsync.example': ['192.0.2.1', '192.0.2.129'],
};
const removing = (prefix: string) => [
  { added: [], removed: [{ ...parseRoaText(`${prefix} => 64496`), ca: 'ca', comment: '' }] },
];

test.each([
  ['192.0.2.0/24', ['192.0.2.1, 192.0.2.129']],
  ['192.0.2.128/25', ['192.0.2.129']],
  ['2001:db8::/32-48', ['2001:db8::1']],
  ['198.51.100.1/32', ['198.51.100.1']],
  ['192.0.2.64/26', []],
  // The bits of 192.0.2.0/24.
  ['c000:200::/24', []],
  // Validators do not need Krill.
  ['203.0.113.0/24', []],
])('a ROA for %s covers %j', async (prefix, covered) => {
  const notes = await warnOfOwnAddresses(
    removing(prefix),
    repository,
    async (name) => dns[name] ?? [],
  );
  expect(notes).toEqual(covered.map((each) => expect.stringContaining(`own address ${each}. `)));
});

test.each([
  ['fails', () => Promise.reject(new Error('ENOTFOUND'))],
  ['is slow', async () => []],
  ['gives loopback', async () => ['127.0.1.1']],
])('if the resolver %s, the names are not checked', async (_, resolve) => {
  expect(await warnOfOwnAddresses(removing('192.0.2.0/24'), repository, resolve)).toEqual([
    expect.stringMatching(/not checked: .* rrdp.example$/),
    expect.stringMatching(/not checked: .* rsync.example$/),
  ]);
});
