import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from '@jest/globals';
import { krillUid } from '@krillmanager/core';
import { listenerUids } from '@krillmanager/host';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkKrillPort } from './krill-port.ts';

test.each([
  ['Grafana', true, [472], true],
  ['Krill', true, [krillUid, krillUid], false],
  ['a Krill that has just exited', true, [], false],
  ['a program on another address', false, [472], false],
  ['Krill, and a program on another address', true, [krillUid, 472], false],
])("%s on Krill's port", async (_what, isOpen, uids, isTaken) => {
  const { after, ports } = tryTasks(checkKrillPort, {
    network: { answers: async () => isOpen, listenerUids: async () => uids },
  });
  const { faults } = await after(0);
  expect(faults.map(({ what }) => what)).toEqual(
    isTaken ? [expect.stringContaining('port 3000')] : [],
  );
  expect(ports.state.isKrillPortTaken).toBe(isTaken);
});

test('the kernel names the account of a listener', async () => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  expect(await listenerUids((server.address() as AddressInfo).port)).toEqual([process.getuid?.()]);
});
