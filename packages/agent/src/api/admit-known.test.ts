import { describe, expect, test } from '@jest/globals';
import { type HostFiles, parseIp, paths, usualSettings } from '@krillmanager/core';
import { storedSettings } from '@krillmanager/testkit/stored-settings';
import { admitKnown, knownCallers } from './admit-known.ts';

const [node, joining, own, stranger] = ['10.0.0.1', '10.0.0.4', '192.0.2.5', '10.0.0.9'].map(
  parseIp,
);

/** A server with these files on its disk. */
function serverWith(written: Readonly<Record<string, unknown>>) {
  const read = async (path: string) => {
    const found = written[path.slice(paths.local.length + 1)];
    if (found === undefined) return null;
    return typeof found === 'string' ? found : JSON.stringify(found);
  };
  return {
    local: { read } as unknown as HostFiles,
    clock: { now: () => 0 },
    addresses: () => (own === undefined ? [] : [own]),
    admitted: () => (joining === undefined ? [] : [joining]),
  };
}

const admits = (written: Readonly<Record<string, unknown>>) => admitKnown(serverWith(written));

const caller = (address: string | undefined) => ({ address, cluster: undefined });
const cluster = { id: 'c1', epoch: 1 };
const member = {
  'cluster.json': cluster,
  'settings.json': storedSettings({ ...usualSettings, nodes: [node] }),
};

test.each(['/facts', '/status', '/recruit', '/heartbeats'])(
  'a member answers %s to its cluster only',
  async (path) => {
    const admit = admits(member);
    for (const ip of [node, joining, own, '::1']) expect(await admit(path, caller(ip))).toBe(true);
    expect(await admit(path, caller(stranger))).toBe(false);
  },
);

test.each(['/live', '/ready'])('a member answers %s to everybody', async (path) => {
  expect(await admits(member)(path, caller(stranger))).toBe(true);
});

test.each<[string, Readonly<Record<string, unknown>>]>([
  ['is in no cluster', {}],
  ['has left its cluster', { ...member, 'left.json': { cluster: 'c1' } }],
  ['cannot read what it knew', { ...member, 'settings.json': '{' }],
])('a server that %s answers the master that asks', async (_what, written) => {
  for (const path of ['/facts', '/recruit', '/status']) {
    expect(await admits(written)(path, caller(stranger))).toBe(true);
  }
});

test('settings of an earlier release name no access', async () => {
  const { access: _, ...settings } = member['settings.json'];
  const admit = admits({ ...member, 'settings.json': settings });
  expect(await admit('/facts', caller(node))).toBe(true);
  expect(await admit('/facts', caller(stranger))).toBe(false);
});

describe('more than the verdict of /ready', () => {
  const everybody = [node, joining, own, '::1', stranger];
  const knownTo = async (isKnown: ReturnType<typeof knownCallers>) => {
    const verdicts = await Promise.all(everybody.map((ip) => isKnown(caller(ip))));
    return everybody.filter((_ip, at) => verdicts[at]);
  };

  test('is for the callers that may read the status of a member', async () => {
    const isKnown = knownCallers(serverWith(member));
    expect(await knownTo(isKnown)).toEqual([node, joining, own, '::1']);
    expect(await isKnown({ address: stranger, cluster: 'c1' })).toBe(true);
  });

  test.each<[string, Readonly<Record<string, unknown>>]>([
    ['is in no cluster', {}],
    ['has left its cluster', { ...member, 'left.json': { cluster: 'c1' } }],
    ['cannot read what it knew', { ...member, 'settings.json': '{' }],
  ])('is only for the server itself if it %s', async (_what, written) => {
    expect(await knownTo(knownCallers(serverWith(written)))).toEqual([own, '::1']);
  });

  test('does not wait for a stalled disk, and keeps the last list', async () => {
    const server = serverWith(member);
    let [isStalled, nowMs] = [false, 0];
    const read = (path: string) =>
      isStalled ? new Promise<never>(() => {}) : server.local.read(path);
    const stalling = { ...server, local: { ...server.local, read }, clock: { now: () => nowMs } };
    const isKnown = knownCallers(stalling);
    await knownTo(isKnown);
    [isStalled, nowMs] = [true, 60_000];
    expect(await knownTo(isKnown)).toEqual([node, joining, own, '::1']);
    expect(await knownTo(knownCallers(stalling))).toEqual([own, '::1']);
  });
});
