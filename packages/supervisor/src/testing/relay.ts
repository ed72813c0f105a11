import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { minuteMs } from '@krillmanager/core';
import { waitUntil } from '@krillmanager/testkit/until';

/** Another server, as Krill sees it. It passes requests back to Krill, or holds them. */
export async function startRelay(socketPath: string, ends: AsyncDisposableStack) {
  const held = new Set<{ pass(): void; drop(): void }>();
  let isSilent = false;
  let timeoutMs: number | undefined;
  const server = createServer(async (question, answer) => {
    const drop = () => void answer.destroy();
    const body = await buffer(question).catch(drop);
    const { url: path, method, headers } = question;
    const pass = () =>
      request({ socketPath, path, method, headers, agent: false }, (reply) =>
        reply.pipe(answer.writeHead(reply.statusCode ?? 500)),
      )
        .on('error', drop)
        .end(body);
    const call = { pass, drop };
    answer.on('close', () => held.delete(call));
    if (!isSilent) return void pass();
    held.add(call);
    if (timeoutMs !== undefined) setTimeout(drop, timeoutMs);
  }).listen(0, '127.0.0.1');
  ends.defer(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const release = (how: 'pass' | 'drop') => {
    for (const call of held) call[how]();
    held.clear();
  };
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    holdsOne: () => waitUntil(() => held.size === 1, 'exactly one open request', 6 * minuteMs),
    held: () => [...held],
    /** @param dropAfterMs 0 for a dead server */
    silence: (dropAfterMs?: number) => {
      timeoutMs = dropAfterMs;
      isSilent = true;
    },
    /** For Krill, the same as its timeout. */
    drop: () => release('drop'),
    server,
    answer: () => {
      isSilent = false;
      release('pass');
    },
  };
}
