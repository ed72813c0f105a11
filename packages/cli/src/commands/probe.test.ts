import { expect, test } from '@jest/globals';
import { type NodeStatus, parseIp } from '@krillmanager/core';
import { ownRepository } from './probe.ts';

const nodes = ['10.0.0.1', '10.0.0.2'].map(parseIp);
const domains = { krill: 'krill.example', rrdp: 'rrdp.example', rsync: 'rsync.example' };
const agentOf = (status: Partial<NodeStatus> | null) => ({
  status: async () => status as NodeStatus | null,
});

test('a member probes the repository of its cluster', async () => {
  expect(await ownRepository(agentOf({ nodes, domains, mode: 'own' }))).toEqual({
    uri: 'https://rrdp.example/rrdp/notification.xml',
    rsyncServer: 'rsync://rsync.example',
    nodes,
  });
});

test('a member knows the authority of its cluster', async () => {
  const status = { nodes, domains, mode: 'own' as const, privateTls: true as const };
  const { caFile } = await ownRepository(agentOf(status));
  expect(caFile).toBe('/var/lib/krillmanager/serving/tls/authority.pem');
});

test.each([null, { nodes, domains, mode: 'third-party' as const }, { nodes, domains: null }])(
  'a server without a repository asks for a URL: %j',
  async (status) => {
    await expect(ownRepository(agentOf(status))).rejects.toMatchObject({
      exitCode: 2,
      hint: expect.stringContaining('krillmanager probe https://'),
    });
  },
);
