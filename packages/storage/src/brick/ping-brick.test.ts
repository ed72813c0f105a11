import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { brickPinger } from './ping-brick.ts';

test('only a whole reply answers a ping', async () => {
  const socket = Object.assign(new EventEmitter(), { unref: () => undefined, write: () => true });
  const answer = brickPinger(async () => socket as unknown as Socket).ping(() => undefined);
  await setImmediate();
  socket.emit('data', Buffer.from('80000004', 'hex'));
  expect(await Promise.race([answer, setImmediate('waits')])).toBe('waits');
  socket.emit('data', Buffer.alloc(4));
  expect(await answer).toBe(true);
});
