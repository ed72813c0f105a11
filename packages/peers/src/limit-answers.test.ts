import { describe, expect, test } from '@jest/globals';
import { lastIfLate, nextAnswer, sharedAnswer } from './limit-answers.ts';

const world = () => {
  const questions: { resolve: (text: string) => void; reject: (error: Error) => void }[] = [];
  const time = { now: 0 };
  const ask = sharedAnswer(
    () =>
      new Promise<string>((resolve, reject) => {
        questions.push({ resolve, reject });
      }),
    { now: () => time.now },
    1000,
  );
  return { ask, questions, time };
};

describe('an answer is shared', () => {
  test('with all requests that arrive before it', async () => {
    const { ask, questions, time } = world();
    const first = ask();
    time.now = 60_000;
    const second = ask();
    questions[0]?.resolve('ready');
    expect(await Promise.all([first, second])).toEqual(['ready', 'ready']);
    expect(questions).toHaveLength(1);
  });

  test('with requests within the time after the first one, not later', async () => {
    const { ask, questions, time } = world();
    const first = ask();
    questions[0]?.resolve('old');
    await first;
    time.now = 999;
    expect(await ask()).toBe('old');
    time.now = 1000;
    const later = ask();
    questions[1]?.resolve('new');
    expect(await later).toBe('new');
  });

  test('with no request after the clock was set back', async () => {
    const { ask, questions, time } = world();
    time.now = 3_600_000;
    const first = ask();
    questions[0]?.resolve('ready');
    await first;
    time.now = 1000;
    const later = ask();
    questions[1]?.resolve('not ready');
    expect(await later).toBe('not ready');
  });

  test('but a failure only with the requests that waited for it', async () => {
    const { ask, questions } = world();
    const first = ask();
    questions[0]?.reject(new Error('Docker is down'));
    await expect(first).rejects.toThrow('Docker is down');
    const again = ask();
    questions[1]?.resolve('ready');
    expect(await again).toBe('ready');
  });
});

/** Each sleep ends at once and advances the time. Each question is answered with its number. */
function scene() {
  const time = { now: 0 };
  const clock = {
    now: () => time.now,
    sleep: async (ms: number) => {
      time.now += ms;
    },
  };
  const askedAt: number[] = [];
  const ask = async () => askedAt.push(time.now);
  return { time, clock, askedAt, answer: nextAnswer(ask, clock, 250) };
}

test('a single request is answered at once', async () => {
  const { time, askedAt, answer } = scene();
  await answer();
  time.now = 250;
  await answer();
  expect(askedAt).toEqual([0, 250]);
});

test('of many requests, eight are answered at once and the others slowly', async () => {
  const { askedAt, answer } = scene();
  for (let wave = 0; wave < 11; wave += 1) {
    await Promise.all(Array.from({ length: 1000 }, answer));
  }
  expect(askedAt).toEqual([0, 0, 0, 0, 0, 0, 0, 0, 250, 500, 750]);
});

test('a request during a running look gets the answer of the next look', async () => {
  const { clock } = scene();
  const late: Promise<number>[] = [];
  let asked = 0;
  const answer = nextAnswer(
    async () => {
      asked += 1;
      if (asked === 1) late.push(answer());
      return asked;
    },
    clock,
    250,
  );
  expect([await answer(), await late[0]]).toEqual([1, 2]);
});

test('a clock that was set back makes no request wait longer', async () => {
  const { time, askedAt, answer } = scene();
  time.now = 3_600_000;
  await answer();
  time.now = 1000;
  await answer();
  expect(askedAt).toEqual([3_600_000, 1250]);
});

test('a question that hangs gets the last answer, and is not repeated meanwhile', async () => {
  const open: ((text: string) => void)[] = [];
  const ask = lastIfLate(() => new Promise<string>((resolve) => open.push(resolve)), 1);
  const first = ask();
  open[0]?.('old');
  expect([await first, await ask(), await ask()]).toEqual(['old', 'old', 'old']);
  expect(open).toHaveLength(2);
  const last = ask();
  open[1]?.('new');
  expect(await last).toBe('new');
});
