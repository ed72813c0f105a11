import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { containerMemory } from './container-memory.ts';

test.each([
  [{ inactive_file: 30 }, 70],
  [{ inactive_file: 5, total_inactive_file: 30 }, 70],
  [{}, 100],
])('memory that the kernel can free does not count: %j', async (stats, usedBytes) => {
  const socketPath = join(temporaryDirectory(), 'docker.sock');
  const memory = { memory_stats: { usage: 100, limit: 200, stats } };
  const docker = createServer(({ url }, answer) => {
    answer.setHeader('content-type', 'application/json');
    answer.end(JSON.stringify(url?.includes('/stats') ? memory : { ApiVersion: '1.41' }));
  });
  docker.listen(socketPath);
  await once(docker, 'listening');
  expect(await containerMemory({ socketPath })('c1')).toEqual({ usedBytes, limitBytes: 200 });
  docker.closeAllConnections();
  docker.close();
});
