import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { httpServer } from './serve.ts';

test('a flood of connections is cut off, and those before it and other addresses are served', async () => {
  const server = httpServer({ '/live': () => ({ status: 200, body: {} }) }).listen(0);
  const { port } = server.address() as AddressInfo;
  const call = async () => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return socket;
  };
  const first = await call();
  const others = await Promise.all(Array.from({ length: 499 }, call));
  const late = await call();
  await once(late, 'close');
  const balancer = connect({ port, host: '127.0.0.1', localAddress: '127.0.0.3' });
  balancer.write('GET /live HTTP/1.0\r\n\r\n');
  expect(await text(balancer)).toContain('200 OK');
  first.write('GET /live HTTP/1.1\r\nHost: h\r\n\r\n');
  expect(String((await once(first, 'data'))[0])).toContain('200 OK');
  for (const socket of [first, ...others]) socket.destroy();
  server.close();
});

test.each(['GET /live HTTP/1.0', 'GET /live HTTP/1.1', 'HEAD /live HTTP/1.1'])(
  '%s is answered without a Host header, as balancers send it',
  async (line) => {
    const server = httpServer({ '/live': () => ({ status: 200, body: {} }) }).listen(0);
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    socket.write(`${line}\r\n\r\n`);
    expect(String((await once(socket, 'data'))[0])).toContain('200 OK');
    socket.destroy();
    server.close();
  },
);

test('a refused client is told in which key its address belongs', async () => {
  const body = { facts: true };
  const admits = (path: string, { cluster }: { cluster: string | undefined }) =>
    path === '/live' || cluster === 'c1';
  const route = () => ({ status: 200, body });
  const server = httpServer({ '/live': route, '/facts': route }, admits).listen(0);
  const { port } = server.address() as AddressInfo;
  const ask = (path: string, headers = {}) => fetch(`http://127.0.0.1:${port}${path}`, { headers });
  expect((await ask('/live')).status).toBe(200);
  const refused = await ask('/facts');
  expect([refused.status, await refused.text()]).toEqual([
    403,
    expect.stringContaining('access.monitoring'),
  ]);
  expect(await (await ask('/facts', { 'krillmanager-cluster': 'c1' })).json()).toEqual(body);
  server.close();
});

test('a client that hangs up before its stream is ready does not crash the agent', async () => {
  const body = Readable.from(['late']);
  const server = httpServer({
    '/metrics': async () => {
      client.resetAndDestroy();
      await hangUp;
      return { status: 200, body, type: 'text/plain' };
    },
  }).listen(0);
  const hangUp = new Promise((resolve) =>
    server.once('request', (_request, response) => response.once('close', resolve)),
  );
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  client.write('GET /metrics HTTP/1.0\r\n\r\n');
  await new Promise((resolve) => body.once('close', resolve));
  expect(body.readableEnded).toBe(false);
  server.close();
});
