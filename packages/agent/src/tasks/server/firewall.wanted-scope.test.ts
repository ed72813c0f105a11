import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { wantedScope } from './firewall.ts';

const [a, b, c, d] = ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.9'].map(parseIp) as [
  ReturnType<typeof parseIp>,
  ReturnType<typeof parseIp>,
  ReturnType<typeof parseIp>,
  ReturnType<typeof parseIp>,
];
const bare = { scope: [], keepOpen: false };
const peers = { scope: [d], keepOpen: false };
const bareOf160 = { scope: 'world', keepOpen: false } as const;
const member = { members: [b, a], expected: [c] };
const waiting = { members: null, expected: [] };

test.each([
  ['in no cluster and never asked, nothing is touched', null, waiting, null],
  ['a member that was never asked, its nodes', null, member, [a, b]],
  ['waiting, nobody', bare, waiting, []],
  ['waiting after the bare command of 1.6.0, nobody', bareOf160, waiting, []],
  ['waiting, the peers that the operator named', peers, waiting, [d]],
  ['enrolled, also its future nodes', peers, { ...waiting, expected: [b, a] }, [a, b, d]],
  ['a member, and not whom it was opened to before', peers, member, [a, b]],
  ['a member that was told --world', { scope: 'world', keepOpen: true } as const, member, 'world'],
])('%s', (_what, record, neighbours, scope) => {
  expect(wantedScope(record, neighbours)).toEqual(scope);
});
