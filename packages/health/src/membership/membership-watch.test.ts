import { describe, expect, test } from '@jest/globals';
import {
  type ClusterSettings,
  type Ip,
  type Membership,
  minuteMs,
  type PoolPeer,
  parseIp,
  type Unverified,
} from '@krillmanager/core';
import { newPeerTable } from '../peer-table.ts';
import { membershipWatch } from './membership-watch.ts';

const [a, b, c, d] = [1, 2, 3, 4].map((at) => parseIp(`10.0.0.${at}`)) as [Ip, Ip, Ip, Ip];
const cluster = { id: 'c1', epoch: 1 };
const localState = { cluster, settings: { nodes: [a, b, c] } as unknown as ClusterSettings };
type Answers = Record<Ip, Membership | Unverified<Membership>>;

const lists = (nodes: readonly Ip[], more = {}): Membership => ({
  cluster,
  nodes,
  nodesReadAgoMs: 3000,
  ...more,
});
const recovered = (nodes: readonly Ip[]) => lists(nodes, { cluster: { ...cluster, epoch: 2 } });

/** The watch of b, which remembers a, b and c, and does not see the volume. */
function watchOfB(answers: Answers, { isOutdated = false, connected = [] as Ip[] } = {}) {
  const state = { nowMs: 0, questions: 0 };
  const watch = membershipWatch({
    peerTable: newPeerTable(),
    membership: async (ip) => {
      state.questions += 1;
      return answers[ip] ?? null;
    },
    pool: {
      peers: async () =>
        connected.map(
          (ip): PoolPeer => ({ uuid: ip, hosts: [ip], state: 'member', connected: true }),
        ),
    },
    monotonicMs: () => state.nowMs,
    isOutdated: () => isOutdated,
  });
  const after = async (ms: number, poll = {}) => {
    state.nowMs += ms;
    return (
      await watch.check({
        localState,
        addresses: [b],
        seesVolume: false,
        krillBlockedBy: null,
        ...poll,
      })
    ).is;
  };
  return { after, state };
}

test.each<[string, Answers, string]>([
  ['nobody answers', {}, 'unchanged'],
  ['both others list it', { [a]: lists([a, b, c]), [c]: lists([a, b, c]) }, 'unchanged'],
  ['both peers have replaced it by d', { [a]: lists([a, c, d]), [c]: lists([a, c, d]) }, 'removed'],
  ['its only remaining peer has replaced it by d', { [a]: lists([a, d]) }, 'removed'],
  ['one has not heard of it yet', { [a]: lists([a, c, d]), [c]: lists([a, b, c]) }, 'unchanged'],
  [
    'another cluster answers',
    { [a]: lists([a], { cluster: { id: 'c2', epoch: 1 } }) },
    'unchanged',
  ],
  ['one answers that was removed, too', { [a]: lists([c, d]) }, 'unchanged'],
  [
    'the list may be from before it was added',
    { [a]: lists([a], { nodesReadAgoMs: minuteMs }) },
    'unchanged',
  ],
  [
    'only an unauthenticated claim reports its removal',
    { [a]: { unverified: lists([a, c, d]) } },
    'doubted',
  ],
])('b lacks the volume, and %s', async (_what, answers, standing) => {
  const { after } = watchOfB(answers);
  expect(await after(0)).toBe('unchanged');
  expect(await after(10_000)).toBe(standing);
});

test('the peers are polled every ten seconds, not at every tick', async () => {
  const { after, state } = watchOfB({});
  for (let polls = 0; polls < 10; polls += 1) await after(2000);
  expect(state.questions).toBe(4);
});

test('a read that fails sometimes does not count as a removal', async () => {
  const { after } = watchOfB({ [a]: lists([a, c]), [c]: lists([a, c]) });
  for (let seconds = 0; seconds < 60; seconds += 1) {
    expect(await after(1000, { seesVolume: seconds % 10 !== 0 })).toBe('unchanged');
  }
});

test.each([
  ['leaves', true, [a], 'removed'],
  ['does not know of the recovery', false, [a], 'unchanged'],
  ['is still a node, and follows', true, [a, b], 'unchanged'],
])(
  'after a recovery, b sees its old volume with c, and %s',
  async (_what, isOutdated, nodes, standing) => {
    const { after } = watchOfB({ [a]: recovered(nodes), [c]: lists([a, b, c]) }, { isOutdated });
    expect(await after(0, { seesVolume: true })).toBe(standing);
  },
);

describe('an unauthenticated claim of a newer epoch', () => {
  const claim = (): Answers => ({ [a]: { unverified: recovered([a]) }, [c]: lists([a, b, c]) });
  const blocked = { seesVolume: true, krillBlockedBy: a };

  test('is ignored while that server is connected to the storage pool', async () => {
    expect(await watchOfB(claim(), { connected: [a] }).after(0)).toBe('unchanged');
  });

  test('raises a doubt that outlasts a reboot of that server, and then expires', async () => {
    const answers = claim();
    const { after } = watchOfB(answers);
    expect(await after(0)).toBe('doubted');
    delete answers[a];
    expect(await after(9 * minuteMs, blocked)).toBe('doubted');
    expect(await after(minuteMs, blocked)).toBe('unchanged');
  });

  test('raises a doubt that outlasts a restart of this agent', async () => {
    expect(await watchOfB({}).after(0, blocked)).toBe('doubted');
  });

  test('raises a doubt that ends with an authenticated answer from there', async () => {
    const answers = claim();
    const { after } = watchOfB(answers);
    await after(0);
    answers[a] = lists([a, b, c]);
    expect(await after(10_000, blocked)).toBe('unchanged');
  });
});

test.each<[string, Answers, string]>([
  ['that epoch lists it', { [a]: recovered([a, b]) }, 'listed'],
  [
    'only an unauthenticated claim lists it',
    { [a]: { unverified: recovered([a, b]) } },
    'unchanged',
  ],
  ['only the old epoch lists it', { [c]: lists([a, b, c]) }, 'unchanged'],
  ['the members disagree', { [a]: recovered([a, b, c]), [c]: recovered([a, c]) }, 'unchanged'],
])('b has stopped serving because of epoch 2, and %s', async (_what, answers, standing) => {
  const former = { cluster: { ...cluster, epoch: 2 }, nodes: [a, b, c] };
  const left = { localState: { cluster: null, settings: null, former }, seesVolume: true };
  expect(await watchOfB(answers).after(0, left)).toBe(standing);
});
