import { expect, test } from '@jest/globals';
import { type PeerState, peerChooser } from './choose-peer.ts';

const own = { session: 's', serial: 5, time: 1000, held: undefined };
const held = { session: 's', serial: 9, of: 10, removed: 9, points: [] };
const peer = (address: string, changes: Partial<PeerState> = {}): PeerState => ({
  ...own,
  address,
  now: 2000,
  ...changes,
});
const interimFrom = (serial: number) => ({
  session: 'interim',
  serial: 1,
  time: 1500,
  held: { ...held, interim: { session: 'interim', at: '', base: { session: 's', serial } } },
});
const newNode = peer('new', { serial: 9 });

test.each<[string, Partial<PeerState>, Partial<PeerState>]>([
  ['the higher serial', { serial: 7 }, { serial: 6, time: 1900 }],
  ['the later session', { session: 't', serial: 1, time: 1002 }, { serial: 6, time: 1001 }],
  ['a hold, not the new node past it', { held }, { serial: 9 }],
  ['a hold, not the new session past it', { held }, { session: 't', time: 1900 }],
  ['a hold, not the new node that holds a later update', { held }, { serial: 9, held }],
  ['the interim session of a hold', interimFrom(5), { serial: 9, time: 1900 }],
  ['an update, not the hold of a peer that was away', { serial: 9 }, { serial: 2, held }],
  ['its own serial, not an interim session of older content', {}, interimFrom(2)],
  ['its own session, not one from a wrong clock', {}, { session: 'r', time: 90_000 }],
])('it chooses %s', (_what, right, wrong) => {
  const peers = [peer('right', right), peer('wrong', wrong)];
  expect(peerChooser()(peers, own).address).toBe('right');
  expect(peerChooser()(peers.toReversed(), own).address).toBe('right');
});

test.each([{ serial: 4 }, { session: 'r', serial: 99, time: 999 }])(
  'it does not go back to %j, but takes it if it serves nothing',
  (version) => {
    expect(() => peerChooser()([peer('a', version)], own)).toThrow('behind this node');
    expect(peerChooser()([peer('a', version)], undefined)).toMatchObject(version);
  },
);

test('a date from its own wrong clock does not keep it on its session', () => {
  const next = peer('a', { session: 't' });
  expect(peerChooser()([next], { ...own, time: 90_000 })).toBe(next);
});

test('a hold lasts while its peers are silent, until one of them answers without it', () => {
  const choose = peerChooser();
  choose([peer('a', { held }), peer('b', { held }), newNode], own);
  choose([peer('b', { held }), newNode], own);
  expect(() => choose([newNode], own)).toThrow('was held on a, b');
  expect(choose([peer('a', { serial: 9 }), newNode], own).serial).toBe(9);
  expect(choose([newNode], own)).toBe(newNode);
});

test("a new node's later hold does not stand in for that of a silent peer", () => {
  const choose = peerChooser();
  choose([peer('a', { held }), { ...newNode, held }], own);
  expect(() => choose([{ ...newNode, held }], own)).toThrow('was held on a,');
});
