import { expect, test } from '@jest/globals';
import { type Ip, parseIp } from '@krillmanager/core';
import { latestAnswers } from './latest-answers.ts';

const [quick, slow] = ['10.0.0.1', '10.0.0.2'].map(parseIp) as [Ip, Ip];

test('a page does not wait for a slow node, and shows what it said last for a while', async () => {
  const time = { now: 0 };
  const clock = { now: () => time.now, sleep: async () => undefined };
  const questions: Ip[] = [];
  let answerSlowly: (answer: string | null) => void = () => undefined;
  const latest = latestAnswers((ip) => {
    questions.push(ip);
    if (ip === quick) return Promise.resolve('ready');
    return new Promise<string | null>((resolve) => {
      answerSlowly = resolve;
    });
  }, clock);
  const both = async () => Object.fromEntries(await latest([quick, slow]));

  await both();
  expect(await both()).toEqual({ [quick]: 'ready' });
  // It is not asked again while it has not answered.
  expect(questions.filter((ip) => ip === slow)).toHaveLength(1);

  answerSlowly('late');
  expect(await both()).toEqual({ [quick]: 'ready', [slow]: 'late' });
  time.now = 20_000;
  await both();
  expect(await both()).toEqual({ [quick]: 'ready' });
});
