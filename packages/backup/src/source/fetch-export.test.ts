import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { failIfTruncated } from './fetch-export.ts';

test('an export that breaks off says so, and what to do', async () => {
  const server = createServer((_request, response) => {
    response.write('the beginning', () => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const [answer] = await once(get({ host: '127.0.0.1', port }), 'response');
  server.close();
  await expect(Readable.from(failIfTruncated(answer)).toArray()).rejects.toMatchObject({
    message: "the transfer of Krill's data was interrupted",
    hint: expect.stringContaining('run the command again'),
  });
});
