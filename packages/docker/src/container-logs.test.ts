import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { containerLogs } from './container-output.ts';

const directory = temporaryDirectory();
const socketPath = join(directory, 'docker.sock');
let dockerd: Server;
let asked: URLSearchParams;

/** One line on standard output, as Docker frames it. */
const framed = (line: string): Buffer => {
  const head = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);
  head.writeUInt32BE(line.length, 4);
  return Buffer.concat([head, Buffer.from(line)]);
};

beforeAll(async () => {
  dockerd = createServer(({ url = '' }, answer) => {
    if (url === '/version') return void answer.end('{"ApiVersion": "1.44"}');
    const { pathname, searchParams } = new URL(url, 'http://dockerd');
    asked = searchParams;
    const status = { gone: 404, leaving: 409, ill: 500 }[pathname.split('/')[3] ?? ''] ?? 200;
    answer.writeHead(status).end(status === 200 ? framed('a line\n') : '{"message":"no"}');
  });
  await new Promise<void>((resolve) => dockerd.listen(socketPath, resolve));
});
beforeEach(() => {
  asked = new URLSearchParams();
});
afterAll(() => {
  dockerd.closeAllConnections();
  dockerd.close();
});

async function read(id: string, follow: boolean): Promise<string> {
  let text = '';
  const since = '2026-11-21T20:10:00.900000001Z';
  const request = { follow, tail: 7, since, signal: new AbortController().signal };
  for await (const frames of containerLogs({ socketPath })(id, request)) {
    for (const { bytes } of frames) text += bytes.toString();
  }
  return text;
}

test.each([true, false])('a log is read from a second on (followed: %s)', async (follow) => {
  expect(await read('nginx', follow)).toBe('a line\n');
  expect(asked.get('since')).toBe(String(Date.UTC(2026, 10, 21, 20, 10) / 1000));
  expect(asked.get('tail')).toBe('7');
});

test('a removed container has no log, and any other failure is an error', async () => {
  expect([await read('gone', false), await read('leaving', true)]).toEqual(['', '']);
  await expect(read('ill', false)).rejects.toThrow('reading the log of ill: Docker answers 500');
});
