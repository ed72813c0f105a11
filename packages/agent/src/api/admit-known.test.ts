import { expect, test } from '@jest/globals';
import { type HostFiles, parseIp, paths, usualSettings } from '@krillmanager/core';
import { storedSettings } from '@krillmanager/testkit/stored-settings';
import { admitKnown } from './admit-known.ts';

const [node, joining, own, stranger] = ['10.0.0.1', '10.0.0.4', '192.0.2.5', '10.0.0.9'].map(
  parseIp,
);

/** What a server answers to each address, with these files on its disk. */
function admits(written: Readonly<Record<string, unknown>>) {
  const read = async (path: string) => {
    const found = written[path.slice(paths.local.length + 1)];
    if (found === undefined) return null;
    return typeof found === 'string' ? found : JSON.stringify(found);
  };
  return admitKnown({
    local: { read } as unknown as HostFiles,
    clock: { now: () => 0 },
    addresses: () => (own === undefined ? [] : [own]),
    admitted: () => (joining === undefined ? [] : [joining]),
  });
}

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
