import { expect, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { settings } from '@krillmanager/tasks/testing/settled-view';
import { settled } from '../../reconcile/testing/settled-node.ts';
import { tryTasks } from '../testing/try-tasks.ts';
import { resolveOrigins } from './origins.ts';

test("NGINX gets the origins' addresses, and keeps them while the DNS fails", async () => {
  const world = { nowMs: 1, written: '', addresses: ['2001:db8::1', '192.0.2.1'] };
  const keeper = tryTasks(resolveOrigins, {
    files: {
      read: async () => world.written,
      write: async (_path, text) => {
        world.written = text;
      },
    },
    clock: { now: () => world.nowMs },
    network: { resolve: async (name: string) => (name === 'known.example' ? world.addresses : []) },
  });
  const origin = ['https://known.example:8443/rrdp/', 'https://unknown.example/'];
  const publication = { mode: 'mirror', origin, originAuthority: '/a', pollSeconds: 1 } as const;
  const view = {
    role: 'mirror',
    localState: { ...settled.localState, settings: { ...settings, publication } },
  };
  const wanted = `upstream origin0 { server 192.0.2.1:8443 fail_timeout=5s; server [2001:db8::1]:8443 fail_timeout=5s; }
upstream origin1 { server 127.0.0.1:9 down; }
`;
  await keeper.poll(view);
  expect(world.written).toBe(wanted);
  Object.assign(world, { nowMs: 10 * minuteMs, addresses: [] });
  await keeper.poll(view);
  expect(world.written).toBe(wanted);
});
