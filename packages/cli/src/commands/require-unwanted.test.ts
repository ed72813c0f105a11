import { describe, expect, test } from '@jest/globals';
import { type Ip, type NodeStatus, parseIp } from '@krillmanager/core';
import { requireUnwanted } from './leave.ts';

const [a, b, c] = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp) as [Ip, Ip, Ip];
const nodes = [a, b, c];

const agents = (told: Partial<Record<Ip, readonly Ip[]>>) => ({
  membership: async (ip: Ip) => {
    const listed = told[ip];
    return listed === undefined ? null : ({ nodes: listed } as NodeStatus);
  },
});

describe('a server may leave', () => {
  test('if the nodes that answer do not list it', async () => {
    await requireUnwanted({ self: c, nodes }, agents({ [a]: [a, b] }));
  });

  test('if it has a record of its removal', async () => {
    await requireUnwanted({ self: c, nodes: [a, b] }, agents({}));
  });
});

describe('a server may not leave', () => {
  test('while another node lists it', async () => {
    const asked = requireUnwanted({ self: c, nodes }, agents({ [a]: [a, b], [b]: nodes }));
    await expect(asked).rejects.toThrow('10.0.0.2 still have 10.0.0.3 in their list of nodes');
  });

  test('when no other node answers', async () => {
    const asked = requireUnwanted({ self: c, nodes }, agents({}));
    await expect(asked).rejects.toThrow('no other node answers');
  });
});
