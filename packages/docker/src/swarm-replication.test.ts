import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { swarmReplication } from './swarm-replication.ts';

const node = { Version: { Index: 7 }, Spec: { Role: 'manager', Labels: { krill: 'ok' } } };
let stop = () => undefined;
afterEach(() => stop());

/** A dockerd whose `onUpdate` gets the stream of events, and returns the status of the answer. */
async function dockerd(onUpdate: (events: ServerResponse) => number, eventTimeoutMs = 30_000) {
  const socketPath = join(temporaryDirectory(), 'docker.sock');
  const updates: unknown[] = [];
  const subscription = Promise.withResolvers<{
    events: ServerResponse;
    closed: Promise<unknown>;
  }>();
  const server = createServer(async (request, answer) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://docker');
    answer.setHeader('content-type', 'application/json');
    if (pathname.endsWith('/events')) {
      subscription.resolve({ events: answer, closed: once(answer, 'close') });
      return answer.flushHeaders();
    }
    if (pathname.endsWith('/update')) {
      updates.push([searchParams.get('version'), JSON.parse(await text(request))]);
      answer.statusCode = onUpdate((await subscription.promise).events);
    }
    answer.end(JSON.stringify({ ApiVersion: '1.41', ...node }));
  });
  await once(server.listen(socketPath), 'listening');
  stop = () => void server.close().closeAllConnections();
  const outcome = swarmReplication({ socketPath }, eventTimeoutMs)('n1');
  return { outcome, updates, unsubscribed: async () => (await subscription.promise).closed };
}

test('writes the node back unchanged, and takes its event for the proof', async () => {
  const { outcome, updates, unsubscribed } = await dockerd((events) => {
    events.write('{"Type":"node"}\n');
    return 200;
  });
  expect(await outcome).toBe('replicated');
  expect(updates).toEqual([['7', node.Spec]]);
  await unsubscribed();
});

test.each([
  [200, 'missed'],
  [503, 'refused'],
])('without an event, the status %i means %s', async (status, expected) => {
  const { outcome, unsubscribed } = await dockerd(() => status, 20);
  expect(await outcome).toBe(expected);
  await unsubscribed();
});

test.each(['end', 'destroy'] as const)(
  'a stream that is cut short (%s) proves nothing',
  async (how) => {
    const { outcome } = await dockerd((events) => {
      events[how]();
      return 200;
    });
    await expect(outcome).rejects.toThrow('Docker has closed the connection');
  },
);
