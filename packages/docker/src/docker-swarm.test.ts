import { describe, expect, jest, test } from '@jest/globals';
import { parseIp, Secret } from '@krillmanager/core';
import { initRequest, joinRequest, ownMembership } from './docker-swarm.ts';
import type { Engine } from './engine.ts';
import { membership } from './led-engine.ts';

describe('leave', () => {
  const leaveWith = (swarmLeave: () => Promise<void>) => {
    const docker = { swarmLeave, info: () => Promise.reject(new Error('no answer within 10 s')) };
    const ask = (_what: string, request: (given: object) => unknown) => request(docker);
    return ownMembership({ ask } as unknown as Engine).leave();
  };

  test('works while a manager without a leader does not tell its membership', async () => {
    const swarmLeave = jest.fn(async () => undefined);
    await leaveWith(swarmLeave);
    expect(swarmLeave).toHaveBeenCalledTimes(1);
  });

  test('is done on a node that is in no Swarm, and reports any other refusal', async () => {
    const refuses = (text: string) => leaveWith(() => Promise.reject(new Error(text)));
    await refuses('Docker answers 503: This node is not part of a swarm');
    await expect(refuses('context deadline exceeded')).rejects.toThrow('deadline');
  });
});

describe('membership', () => {
  const alone = {
    LocalNodeState: 'inactive',
    NodeID: '',
    NodeAddr: '',
    ControlAvailable: false,
    Error: '',
  } as const;

  test('of nothing', () => {
    expect(membership(alone)).toEqual({
      state: 'inactive',
      nodeId: null,
      clusterId: null,
      manager: false,
      address: null,
      problem: null,
    });
  });

  test.each([
    [
      'has no leader',
      () => Promise.reject(new Error('no leader')),
      { Error: 'no leader' },
      { problem: 'no leader' },
    ],
    ['is demoted', async () => ({}), { ControlAvailable: false }, { manager: false }],
    [
      'has joined anew',
      async () => ({ ManagerStatus: { Reachability: 'unreachable' } }),
      { NodeID: 'n2' },
      { nodeId: 'n2' },
    ],
  ])(
    'of a manager is asked in full only once, until it %s',
    async (_what, inspectLater, change, expected) => {
      const Swarm = { ...alone, LocalNodeState: 'active', NodeID: 'n1', ControlAvailable: true };
      const ManagerStatus = { Reachability: 'reachable', Leader: false };
      const node = { inspect: async (): Promise<object> => ({ ManagerStatus }) };
      const docker = { info: jest.fn(async () => ({ Swarm })), getNode: () => node };
      const ask = (_what: string, request: (given: object) => unknown) => request(docker);
      const swarm = ownMembership({ ask } as unknown as Engine);
      await swarm.membership();
      ManagerStatus.Leader = true;
      expect(await swarm.membership()).toMatchObject({ nodeId: 'n1', manager: true, leader: true });
      expect(docker.info).toHaveBeenCalledTimes(1);
      node.inspect = inspectLater;
      Object.assign(Swarm, change);
      expect(await swarm.membership()).toMatchObject({ ...expected, leader: false });
    },
  );

  test.each([
    ['waits for its next attempt', { Error: 'manager stopped' }, 'error'],
    ['is making that attempt', { NodeID: 'n1', Error: 'manager stopped' }, 'error'],
    ['is back', { NodeID: 'n1' }, 'active'],
    ['is back, without a leader', { NodeID: 'n1', ControlAvailable: true, Error: 'no' }, 'active'],
  ])('of a dockerd whose Swarm has failed, and that %s', (_what, info, state) => {
    expect(membership({ ...alone, LocalNodeState: 'error', ...info }).state).toBe(state);
  });

  test('of a manager without a leader', () => {
    const info = {
      LocalNodeState: 'active',
      NodeID: 'n1',
      NodeAddr: '10.55.0.1',
      ControlAvailable: true,
      Error: 'The swarm does not have a leader.',
      Cluster: { ID: '' },
    } as const;
    expect(membership(info)).toEqual({
      state: 'active',
      nodeId: 'n1',
      clusterId: null,
      manager: true,
      address: '10.55.0.1',
      problem: 'The swarm does not have a leader.',
    });
  });
});

describe('a Swarm', () => {
  test.each([
    { address: '10.55.0.1', listen: '0.0.0.0:2377', advertise: '10.55.0.1:2377' },
    { address: 'fd55::1', listen: '[::]:2377', advertise: '[fd55::1]:2377' },
  ])('on $address is reached at $advertise', ({ address, listen, advertise }) => {
    expect(initRequest(parseIp(address), '10.255.0.0/16')).toMatchObject({
      ListenAddr: listen,
      AdvertiseAddr: advertise,
      DataPathAddr: address,
      DefaultAddrPool: ['10.255.0.0/16'],
      SubnetSize: 24,
    });
  });

  test('notices a dead node soon and forgets old tasks', () => {
    expect(initRequest(parseIp('10.55.0.1'), '10.255.0.0/16').Spec).toEqual({
      Orchestration: { TaskHistoryRetentionLimit: 5 },
      Dispatcher: { HeartbeatPeriod: 2e9 },
    });
  });

  test('is joined through any of its managers', () => {
    const managers = ['10.55.0.1', 'fd55::2'].map(parseIp);
    expect(joinRequest(managers, new Secret('token'), parseIp('10.55.0.3'))).toEqual({
      ListenAddr: '0.0.0.0:2377',
      AdvertiseAddr: '10.55.0.3:2377',
      DataPathAddr: '10.55.0.3',
      RemoteAddrs: ['10.55.0.1:2377', '[fd55::2]:2377'],
      JoinToken: 'token',
    });
  });
});
