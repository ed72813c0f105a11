import { describe, expect, test } from '@jest/globals';
import { until } from './until.ts';

/** True from the given time on. Records the times of the questions. */
function scene(trueFromMs: number) {
  const asked: number[] = [];
  let ms = 0;
  return {
    asked,
    ask: async () => {
      asked.push(ms);
      return ms >= trueFromMs;
    },
    clock: {
      now: () => ms,
      sleep: async (passed: number) => {
        ms += passed;
      },
    },
  };
}

describe('waiting', () => {
  test('ends at once if the condition is already true', async () => {
    const { asked, ask, clock } = scene(0);
    await until(ask, { clock, timeoutMs: 0, what: 'nothing' });
    expect(asked).toEqual([0]);
  });

  test('polls four times a second, or at the given interval', async () => {
    const quarter = scene(700);
    await until(quarter.ask, { clock: quarter.clock, timeoutMs: 1000, what: 'it' });
    expect(quarter.asked).toEqual([0, 250, 500, 750]);
    const told = scene(200);
    await until(told.ask, { clock: told.clock, timeoutMs: 1000, what: 'it', everyMs: 100 });
    expect(told.asked).toEqual([0, 100, 200]);
  });

  test('polls once more at the deadline, then reports the timeout and the condition', async () => {
    const { asked, ask, clock } = scene(Number.POSITIVE_INFINITY);
    const waiting = until(ask, { clock, timeoutMs: 60_000, what: 'the tide', everyMs: 30_000 });
    await expect(waiting).rejects.toMatchObject({
      message: 'waited 60 s for the tide, without success',
      hint: 'run the same command again: it continues from here',
      exitCode: 5,
    });
    expect(asked).toEqual([0, 30_000, 60_000]);
  });

  test('continues as long as there is progress', async () => {
    const slow = scene(5000);
    const progress = () => Math.floor(slow.clock.now() / 800);
    await until(slow.ask, { clock: slow.clock, timeoutMs: 1000, what: 'it', progress });
    const stuck = scene(5000);
    const until2000 = () => Math.min(stuck.clock.now(), 2000);
    await expect(
      until(stuck.ask, { clock: stuck.clock, timeoutMs: 1000, what: 'it', progress: until2000 }),
    ).rejects.toThrow('waited 1 s for it, without any progress');
    expect(stuck.clock.now()).toBe(3000);
  });

  test('may have its own hint', async () => {
    const { ask, clock } = scene(1);
    const waiting = until(ask, { clock, timeoutMs: 0, what: 'it', hint: 'row' });
    await expect(waiting).rejects.toMatchObject({ hint: 'row' });
  });

  describe('for a service that may be restarting', () => {
    const waiting = (...answers: readonly (boolean | string)[]) => {
      const { clock } = scene(0);
      const left = [...answers];
      const told: string[] = [];
      const ask = async (): Promise<boolean> => {
        const answer = left.shift() ?? false;
        if (typeof answer === 'string') throw new Error(answer);
        return answer;
      };
      const failing = (why: string): void => void told.push(why);
      const waitOptions = { clock, timeoutMs: 500, what: 'it', failing };
      return { told, ended: until(ask, waitOptions).catch((error: unknown) => error) };
    };

    test('treats an error as "not yet" and reports it', async () => {
      const { told, ended } = waiting('gone', 'going', true);
      expect(await ended).toBeUndefined();
      expect(told).toEqual(['gone', 'going']);
    });

    test('reports the last error at the timeout', async () => {
      const error = await waiting('gone', false, 'no answer').ended;
      expect(error).toMatchObject({
        message: 'waited 1 s for it, without success: no answer',
        cause: expect.objectContaining({ message: 'no answer' }),
        exitCode: 5,
      });
    });

    test('does not report an error that has cleared', async () => {
      const error = await waiting('gone', false, false).ended;
      expect(error).toMatchObject({ message: 'waited 1 s for it, without success' });
    });
  });

  test('fails if the condition throws', async () => {
    const { clock } = scene(0);
    const ask = () => Promise.reject(new Error('gone'));
    await expect(until(ask, { clock, timeoutMs: 1000, what: 'it' })).rejects.toThrow('gone');
  });
});

test('a long wait polls less often, and still ends promptly', async () => {
  let [nowMs, questions] = [0, 0];
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  const isDone = async () => ++questions > 0 && nowMs >= 100_000;
  await until(isDone, { clock: { now: () => nowMs, sleep }, timeoutMs: 200_000, what: 'a heal' });
  expect(questions).toBeLessThan(80);
  expect(nowMs).toBeLessThanOrEqual(102_000);
});
