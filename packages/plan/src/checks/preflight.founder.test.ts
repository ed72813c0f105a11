import { describe, expect, test } from '@jest/globals';
import { h1, h2, h3 } from '@krillmanager/core/testing/three-nodes';
import type { Observed } from '../state/observed.ts';
import { steps } from '../testing/init-steps.ts';
import {
  desired,
  formed,
  peer,
  swarmNode,
  untouched,
  withContents,
} from '../testing/observations.ts';
import { preflight, preflightHere } from './preflight.ts';

const told = (observed: Observed): string =>
  preflight(observed, desired)
    .map(({ message, hint }) => `${message}\n  ${hint}\n`)
    .join('');

const stranger = { ...peer(h3), hosts: ['192.0.2.9'] };
const { volume, online, swarm } = formed;
const alone = { swarm, swarmNodes: [swarmNode(h1)] };
const shared = { swarm, swarmNodes: [swarmNode(h1), { ...swarmNode(h2), id: 'theirs' }] };
const unfounded = {
  volume,
  online,
  mounted: true,
  ...withContents({ cluster: null, settings: null, members: new Map() }),
};

describe('a new cluster cannot be created on this server because of', () => {
  test.each<readonly [string, Partial<Observed>]>([
    ['a pool of its own', { peers: [peer(h2), stranger] }],
    ['a pool by host names', { peers: [{ ...stranger, hosts: ['storage-b'] }] }],
    ['a Swarm of its own', shared],
    ['both, with a volume of our name', { ...unfounded, ...shared, peers: [stranger] }],
  ])('%s', (_what, change) => {
    const observed = { ...untouched, ...change };
    expect(told(observed)).toMatchSnapshot();
    expect(preflightHere(observed, desired)).toEqual(preflight(observed, desired));
  });
});

describe('an interrupted run continues', () => {
  const elsewhere = { ...peer(h3), hosts: ['km-10-55-0-9'] };

  test.each<readonly [string, Partial<Observed>]>([
    ['with its peers and its Swarm', { ...alone, peers: [peer(h2), peer(h3)] }],
    ['with another list of nodes', { ...alone, peers: [peer(h2), elsewhere] }],
    ['known to the others by its address', { ...alone, peers: [{ ...peer(h2), hosts: [h2] }] }],
    ['with a volume that has nothing on it', { ...alone, ...unfounded, peers: [elsewhere] }],
    ['while others join', { ...formed, swarmNodes: [swarmNode(h1), swarmNode(h2)] }],
  ])('%s', (_what, change) => {
    expect(told({ ...untouched, ...change })).toBe('');
  });
});

test.each([
  ['a cluster that is founded', { ...untouched, agentEnabled: true }],
  ['a formed cluster', formed],
])('a peer that was never a node is not taken out of the pool: %s', (_what, observed) => {
  const peers = [...formed.peers, stranger];
  const detached = steps({ ...observed, peers }).filter((step) => /detach|evict|forget/.test(step));
  expect(detached).toEqual([]);
});
