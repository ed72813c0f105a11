import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { afterEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { readTimeSync } from './clock.ts';

const { PATH } = process.env;
afterEach(() => {
  process.env['PATH'] = PATH;
});

/** The first byte of an answer: leap indicator, version 4, from a server. */
const [alarm, inTime] = [0xe4, 0x24];

test.each([
  ['ntpsec before any answer', 'no', 'yes', alarm, true, false],
  ['ntpsec afterwards', 'no', 'yes', inTime, true, true],
  ['an NTP server that does not set the clock', 'no', 'no', inTime, true, false],
  ['systemd-timesyncd', 'yes', 'yes', null, true, true],
  ['no service', 'no', 'no', null, false, false],
])('%s', async (_service, ntp, synchronized, first, hasService, isSynchronised) => {
  const bin = temporaryDirectory();
  const script = `#!/bin/sh\necho NTP=${ntp}; echo NTPSynchronized=${synchronized}\n`;
  writeFileSync(`${bin}/timedatectl`, script, { mode: 0o755 });
  process.env['PATH'] = bin;
  const server = createSocket('udp4').on('message', (_request, { port, address }) =>
    server.send(Buffer.alloc(48).fill(first ?? 0, 0, 1), port, address),
  );
  await once(server.bind(0, '127.0.0.1'), 'listening');
  const { port } = server.address();
  if (first === null) server.close();
  const found = await readTimeSync(port);
  if (first !== null) server.close();
  expect(found).toEqual({ hasService, isSynchronised });
});
