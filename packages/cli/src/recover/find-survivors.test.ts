import { beforeEach, expect, test } from '@jest/globals';
import { type HostFiles, type Ip, type NodeFacts, parseIp, paths } from '@krillmanager/core';
import { storedSettings } from '@krillmanager/testkit/stored-settings';
import { findSurvivors, recordRecovery, survivingSettings } from './find-survivors.ts';

const [h1, h2, h3] = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp) as [Ip, Ip, Ip];
const files = new Map<string, string>();
const local = {
  read: async (path: string) => files.get(path) ?? null,
  write: async (path: string, text: string) => void files.set(path, text),
} as unknown as HostFiles;
const machine = {
  local,
  addresses: () => [h1],
  files: null as never,
  mount: { state: async () => ({ mounted: true, answering: false, sinceMs: 1 }) } as never,
};

beforeEach(() => {
  files.clear();
  files.set(`${paths.local}/cluster.json`, '{"id":"c","epoch":1}');
  files.set(
    `${paths.local}/settings.json`,
    JSON.stringify(storedSettings({ nodes: [h1, h2, h3] })),
  );
});

const find = (answering: readonly Ip[], up: readonly Ip[] = [], claim?: Partial<NodeFacts>) =>
  findSurvivors(
    machine,
    {
      facts: async (ip) => (answering.includes(ip) ? ({} as NodeFacts) : null),
      plainFacts: async (ip) =>
        up.includes(ip) && claim ? { unverified: claim as NodeFacts } : null,
    },
    async (ip) => up.includes(ip),
  );

test('servers that do not answer at all are lost', async () => {
  expect(await find([h2])).toMatchObject({ living: [h1, h2], lost: [h3], epoch: 2 });
});

test('a server that is up without its agent is not lost', async () => {
  await expect(find([h2], [h3])).rejects.toMatchObject({
    message: '10.0.0.3 is not lost: the server is up, but its agent is silent',
    hint: expect.stringContaining('systemctl start krillmanager-agent'),
  });
});

test.each<Partial<NodeFacts>>([
  { cluster: null, brick: 'used' },
  { cluster: null, brick: 'broken' },
  { cluster: null, brick: 'empty', outlived: true },
  { cluster: { id: 'c', epoch: 1 }, brick: 'empty' },
  { cluster: { id: 'other', epoch: 1 }, brick: 'empty' },
])('a server that answers %j is no waiting slave, and not lost', async (claim) => {
  await expect(find([h2], [h3], claim)).rejects.toThrow('10.0.0.3 is not lost');
});

test('another run goes on with the nodes and the epoch of the first one', async () => {
  await recordRecovery(local, await find([]));
  files.set(`${paths.local}/cluster.json`, '{"id":"c","epoch":2}');
  files.set(`${paths.local}/settings.json`, JSON.stringify(storedSettings({ nodes: [h1] })));
  expect(await find([])).toMatchObject({ lost: [h2, h3], epoch: 2, isResumed: true });
});

test('a server in no cluster has nothing to recover', async () => {
  files.clear();
  await expect(find([])).rejects.toThrow('this server is not a member of a cluster');
});

test('another run asks again if one more server is silent', async () => {
  await recordRecovery(local, await find([h2]));
  expect(await find([h2])).toMatchObject({ isConfirmed: true });
  expect(await find([])).toMatchObject({ isResumed: true, isConfirmed: false });
});

test.each([
  ['other servers', 2, [h1, '10.0.0.4']],
  ['a later epoch', 3, [h1, h2]],
])('an interrupted recovery is over if the cluster has %s', async (_what, epoch, nodes) => {
  await recordRecovery(local, await find([]));
  files.set(`${paths.local}/cluster.json`, JSON.stringify({ id: 'c', epoch }));
  files.set(`${paths.local}/settings.json`, JSON.stringify(storedSettings({ nodes })));
  expect(await find([])).toMatchObject({ nodes, epoch: epoch + 1, isResumed: false });
});

test('no server stays drained, whether it is lost or not', async () => {
  files.set(
    `${paths.local}/settings.json`,
    JSON.stringify(storedSettings({ nodes: [h1, h2, h3], drained: [h2] })),
  );
  expect(survivingSettings(await find([]))).not.toHaveProperty('drained');
  expect(survivingSettings(await find([h2]))).not.toHaveProperty('drained');
});
