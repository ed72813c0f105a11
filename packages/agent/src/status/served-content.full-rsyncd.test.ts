import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { createSecureContext } from 'node:tls';
import { expect, test } from '@jest/globals';
import { usualSettings } from '@krillmanager/core';
import { servedContent } from './served-content.ts';

test.each([
  ['has reached its connection limit does not take RRDP off the balancer', 201, null],
  ['hangs is a problem', 3, 'rsyncd: no answer within 3000 ms'],
])('a silent rsyncd that %s', async (_what, count, problem) => {
  const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const clients = Array.from({ length: count }, () => connect(port, '127.0.0.1'));
  await Promise.all(clients.map((client) => once(client, 'connect')));
  const ports = { ...usualSettings.ports, https: port, rsync: port };
  const settings = { ...usualSettings, rsync: { maxConnections: 1 } };
  const { rsyncProblem } = await servedContent('rrdp.lab', createSecureContext(), ports, settings);
  for (const client of clients) client.destroy();
  server.close();
  expect(rsyncProblem).toBe(problem);
});
