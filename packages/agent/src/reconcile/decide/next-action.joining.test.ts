import { describe, expect, test } from '@jest/globals';
import { inNoSwarm, parseIp } from '@krillmanager/core';
import { cluster, h1, h2, serving, settings } from '@krillmanager/tasks/testing/settled-view';
import {
  alone,
  outOfSwarm,
  peer,
  pool,
  type Row,
  settled,
  slave,
  unmounted,
  volume,
} from '../testing/settled-node.ts';
import type { View } from '../view.ts';
import { nextAction } from './next-action.ts';

const material = { managers: [h1], nodes: [h1, h2], token: 't' };
const lostSwarm = { ...outOfSwarm, state: 'error' } as View['swarm'];

const rows: readonly Row[] = [
  [
    'the volume is mounted but unreadable',
    { ...slave, pool, volume: null, volumeProblem: 'reading settings.json: EIO' },
    { do: 'wait', for: 'the volume to answer: reading settings.json: EIO' },
  ],
  [
    'a join secret, and nobody has proved to know it',
    { ...slave, pool, swarm: inNoSwarm, joinSeal: 'missing' },
    {
      do: 'wait',
      for: 'the master to prove that it has the join secret',
    },
  ],
  [
    'a join secret that the master does not know',
    { ...slave, pool, swarm: inNoSwarm, joinSeal: 'wrong' },
    { do: 'refuse', because: 'the master has another join secret than this server' },
  ],
  [
    'a join secret that the master knows',
    { ...slave, pool, swarm: inNoSwarm, joinSeal: 'right' },
    { do: 'cacheSettings', cluster, settings },
  ],
  ['alone', { ...slave, ...alone }, { do: 'wait', for: 'the master to create the volume' }],
  [
    "a member whose glusterd lost its setting, as by Debian's upgrade",
    { family: 'ipv6' },
    { do: 'setAddressFamily', family: 'ipv4' },
  ],
  [
    'glusterd down',
    { ...slave, mount: unmounted, volume: null, pool: null },
    { do: 'wait', for: 'glusterd to answer' },
  ],
  [
    'a peer without a name',
    { ...slave, mount: unmounted, volume: null, hostsFileIps: [], pool },
    { do: 'assignNames', nodes: [h1, h2] },
  ],
  [
    'volume not started',
    { ...slave, mount: unmounted, volume: null, pool: { ...pool, volumeStarted: false } },
    { do: 'wait', for: 'the master to start the volume' },
  ],
  ['volume not mounted', { ...slave, mount: unmounted, volume: null, pool }, { do: 'mount' }],
  [
    'mount hangs',
    { mount: { mounted: true, answering: false, sinceMs: 1000 }, volume: null, pool },
    { do: 'mount' },
  ],
  [
    'mount holds a process that was killed',
    { mount: { mounted: true, answering: true, sinceMs: 1000, holds: 'cat (7)' }, pool },
    { do: 'mount' },
  ],
  [
    'no sentinel',
    { ...slave, volume: volume({ cluster: null }) },
    { do: 'wait', for: 'the master to create the cluster' },
  ],
  [
    'foreign sentinel',
    { volume: volume({ cluster: { id: 'c2', epoch: 1 } }) },
    { do: 'refuse', because: 'the volume belongs to cluster c2, but this node to c1' },
  ],
  ['the settings are not cached yet', slave, { do: 'cacheSettings', cluster, settings }],
  [
    'not in the list',
    { addresses: [parseIp('10.55.0.9')] },
    { do: 'refuse', because: 'no address of this server is in the list of nodes' },
  ],
  [
    'not in the list yet',
    { ...slave, volume: volume({ settings: { nodes: [h1] } }) },
    { do: 'wait', for: 'the master to list this server among the nodes' },
  ],
  [
    'settings that no longer list this node are not cached',
    { volume: volume({ settings: { nodes: [h1] } }) },
    { do: 'refuse', because: 'no address of this server is in the list of nodes' },
  ],
  ['Docker down', { swarm: null, containers: null }, { do: 'wait', for: 'Docker to answer' }],
  [
    'no token yet',
    { swarm: outOfSwarm, volume: volume({ member: null }) },
    { do: 'wait', for: 'a join token' },
  ],
  ['a former member asks to rejoin', { swarm: outOfSwarm }, { do: 'askToJoin', as: h2 }],
  [
    'a former member has asked to rejoin',
    { swarm: outOfSwarm, volume: volume({ joinRequestedAtMs: 199_000 }) },
    { do: 'wait', for: 'a join token' },
  ],
  [
    'a former member asks to rejoin despite an open token, so that its old entry is removed',
    { swarm: outOfSwarm, volume: volume({ join: material }) },
    { do: 'askToJoin', as: h2 },
  ],
  [
    'a member whose dockerd has lost the Swarm for a moment does not leave it',
    { swarm: lostSwarm, volume: volume({ join: material, joinRequestedAtMs: 161_000 }) },
    { do: 'wait', for: 'Docker to get back into the Swarm' },
  ],
  [
    'a member whose dockerd does not get back joins anew',
    { swarm: lostSwarm, volume: volume({ join: material, joinRequestedAtMs: 160_000 }) },
    { do: 'join', as: h2, material },
  ],
  [
    'a recovered cluster: leaves the old Swarm before it takes over the epoch',
    { volume: volume({ cluster: { ...cluster, epoch: 2 } }) },
    { do: 'leaveSwarm', epoch: 2 },
  ],
  [
    'a recovered cluster, and the old Swarm left',
    { volume: volume({ cluster: { ...cluster, epoch: 2 } }), swarm: outOfSwarm },
    { do: 'cacheSettings', cluster: { ...cluster, epoch: 2 }, settings },
  ],
  [
    'not recorded',
    { volume: volume({ member: null }) },
    { do: 'record', member: { ip: h2, swarmNodeId: 'n2' } },
  ],
  [
    'recorded with another Swarm node ID',
    { volume: volume({ member: { ip: h2, swarmNodeId: 'n1' } }) },
    { do: 'record', member: { ip: h2, swarmNodeId: 'n2' } },
  ],
  [
    'nothing assigned',
    { localState: { ...settled.localState, serving: null }, volume: volume({ wanted: null }) },
    { do: 'wait', for: 'the master to assign the serving stack' },
  ],
  [
    'another stack wanted',
    { volume: volume({ wanted: { ...serving, hash: 's2' } }) },
    { do: 'adopt', wanted: { ...serving, hash: 's2' } },
  ],
  [
    'joining: the settings do not list this node yet, and the pool has another new node',
    {
      localState: { ...settled.localState, settings: { ...settings, nodes: [h1] } },
      pool: { ...pool, peers: [peer('10.55.0.1'), peer('km-10-55-0-9')] },
      hostsFileIps: [h1],
    },
    { do: 'assignNames', nodes: [h1, h2, parseIp('10.55.0.9')] },
  ],
];

describe('the next action of a node', () => {
  test.each(rows)('%s', (_what, change, action) => {
    expect(nextAction({ ...settled, ...change })).toEqual(action);
  });

  test('a token is used to join', () => {
    const view = {
      ...settled,
      swarm: outOfSwarm,
      volume: volume({ join: material, member: null }),
    };
    expect(nextAction(view)).toEqual({ do: 'join', as: h2, material });
  });
});
