import { expect, test } from '@jest/globals';
import { refuse } from '@krillmanager/rrdp/source-error';
import { severalOrigins } from './several-origins.ts';
import type { Source } from './source.ts';

type State =
  | 'down'
  | 'silent'
  | { readonly session?: string; readonly serial: number; readonly mtime?: number }
  | { readonly page: string };

/** One name with these addresses. */
function scene(states: Record<string, State>) {
  const world = { nowMs: 0, isResolved: true, asked: [] as string[] };
  const open = (_origin: string, address = ''): Source => {
    const answer = async () => {
      const state = states[address] ?? 'down';
      if (state === 'down') throw refuse(`${address} is down`);
      return state === 'silent' ? new Promise<never>(() => {}) : state;
    };
    return {
      name: address,
      stamp: async () => {
        world.asked.push(address);
        return JSON.stringify(await answer());
      },
      open: async () => {
        const state = await answer();
        const text =
          'page' in state
            ? state.page
            : `<notification session_id="${state.session ?? 'a'}" serial="${state.serial}">`;
        return {
          location: address,
          mtime: 'page' in state ? 999 : state.mtime,
          async *chunks() {
            yield Buffer.from(text);
          },
          async [Symbol.asyncDispose]() {},
        };
      },
    };
  };
  const source = severalOrigins({
    origins: ['https://hidden.example.net/rrdp/'],
    notification: 'notification.xml',
    open,
    resolve: async () =>
      world.isResolved ? Object.keys(states) : Promise.reject(new Error('no DNS')),
    now: () => world.nowMs,
  });
  return { world, source, stamp: () => source.stamp('notification.xml') };
}

test('the newest notification counts, and its origin gives the files', async () => {
  const { source, stamp } = scene({ one: { serial: 4 }, two: 'down', three: { serial: 5 } });
  expect(await stamp()).toBe('a 5');
  expect((await source.open('notification.xml')).location).toBe('three');
  expect((await source.open('a/5/delta.xml')).location).toBe('three');
});

test('a file comes from another origin if the first one has died', async () => {
  const states: Record<string, State> = { one: { serial: 5 }, two: { serial: 4 } };
  const { source, stamp } = scene(states);
  await stamp();
  states['one'] = 'down';
  expect((await source.open('a/5/delta.xml')).location).toBe('two');
});

test('a silent origin is not waited for, and not asked twice', async () => {
  const { world, stamp } = scene({ one: 'silent', two: { serial: 4 } });
  expect([await stamp(), await stamp()]).toEqual(['a 4', 'a 4']);
  expect(world.asked).toEqual(['one', 'two', 'two']);
});

test('of two sessions the later one counts, and a login page never does', async () => {
  const { stamp } = scene({
    one: { page: '<html>' },
    two: { session: 'old', serial: 900, mtime: 10 },
    three: { session: 'new', serial: 1, mtime: 20 },
  });
  expect(await stamp()).toBe('new 1');
});

test('an origin that is behind never counts, and is a fault after a minute', async () => {
  const states: Record<string, State> = { one: { serial: 5 }, two: { serial: 4 } };
  const { world, stamp } = scene(states);
  await stamp();
  states['one'] = 'down';
  expect(await stamp()).toBe('a 5');
  world.nowMs += 60_000;
  await expect(stamp()).rejects.toThrow('two is behind');
});

test('without dates, a new session counts, and the old one never again', async () => {
  const states: Record<string, State> = { one: { serial: 5 }, two: { serial: 5 } };
  const { world, stamp } = scene(states);
  await stamp();
  states['two'] = { session: 'new', serial: 1 };
  expect([await stamp(), await stamp()]).toEqual(['new 1', 'new 1']);
  states['two'] = 'down';
  world.nowMs += 60_000;
  await expect(stamp()).rejects.toThrow('one is behind');
});

test('a name keeps its addresses while the DNS fails', async () => {
  const { world, stamp } = scene({ one: { serial: 5 } });
  await stamp();
  Object.assign(world, { isResolved: false, nowMs: 120_000 });
  expect([await stamp(), await stamp()]).toEqual(['a 5', 'a 5']);
});

test('if no origin answers, the error is that of the first', async () => {
  await expect(scene({ one: 'down', two: 'down' }).stamp()).rejects.toThrow('one is down');
});
