import { expect, test } from '@jest/globals';
import { type ClusterSettings, type HostFiles, paths } from '@krillmanager/core';
import { localStore } from './local-store.ts';

test('a file that the disk has damaged is named', async () => {
  const damaged = `${paths.local}/serving.json`;
  const read = async (path: string) => (path === damaged ? '{"hash":' : null);
  const recalled = localStore({ read } as unknown as HostFiles).load();
  await expect(recalled).rejects.toThrow(`${damaged} is damaged`);
});

test.each([1, 2, 3, 4])(
  'an agent that dies while it deletes its cluster data, before file %i, has left the cluster',
  async (dies) => {
    const found = new Map<string, string>();
    let removed = 0;
    const store = localStore({
      read: async (path: string) => found.get(path) ?? null,
      write: async (path: string, text: string) => void found.set(path, text),
      remove: async (path: string) => {
        removed += 1;
        if (removed === dies) throw new Error('killed');
        found.delete(path);
      },
    } as unknown as HostFiles);
    const nothing = { cluster: null, settings: null, serving: null, loaded: null };
    await store.save({ id: 'c1', epoch: 1 }, {} as ClusterSettings);
    await store.loaded('h');
    found.set(`${paths.local}/history.json`, '{}');
    found.set(`${paths.local}/kept-backup.json`, '{}');
    found.set(`${paths.local}/audit-cache`, '');
    found.set(`${paths.local}/docker-root`, '');
    await expect(store.leave('c1')).rejects.toThrow('killed');
    expect(await store.load()).toEqual({ ...nothing, left: 'c1' });
    await store.forget();
    expect(await store.load()).toEqual({ ...nothing, left: null });
    expect([...found.keys()]).toEqual([]);
  },
);

test('what a task writes after the departure is deleted, and nothing of a member', async () => {
  const found = new Map<string, string>();
  const store = localStore({
    read: async (path: string) => found.get(path) ?? null,
    write: async (path: string, text: string) => void found.set(path, text),
    remove: async (path: string) => void found.delete(path),
  } as unknown as HostFiles);
  const cache = `${paths.local}/audit-cache`;
  const cluster = { id: 'c1', epoch: 1 };
  await store.save(cluster, {} as ClusterSettings);
  found.set(cache, '');
  await store.suspend({ cluster, nodes: [] });
  await store.removeLateFiles();
  expect(found.has(cache)).toBe(true);
  await store.forget();
  await store.enrol([]);
  found.set(cache, '');
  await store.removeLateFiles();
  expect([...found.keys()]).toEqual([`${paths.local}/enrolled.json`]);
});
