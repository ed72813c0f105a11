import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { feedWatchdog } from './feed-watchdog.ts';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

test('the watchdog is fed while the loop goes on, and not while it hangs', () => {
  let hangs = false;
  const output: unknown[] = [];
  let fed = 0;
  const logger = { error: (what: unknown) => void output.push(what) };
  const end = feedWatchdog({ hangs: () => hangs }, logger, async () => {
    fed += 1;
  });
  jest.advanceTimersByTime(30_000);
  expect(fed).toBe(3);
  hangs = true;
  jest.advanceTimersByTime(30_000);
  expect(fed).toBe(3);
  expect(output).toEqual(['the loop hangs: systemd restarts this agent']);
  end();
});
