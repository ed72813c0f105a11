import { expect, test } from '@jest/globals';
import { contextHere } from '../testing/this-machine.ts';
import { recordKrillc } from './record-command.ts';

test.each([
  ['--token secret roas update --ca ca --add=192.0.2.0/24', ['krillc roas update --ca ca']],
  ['parents add --ca=ca --response response', ['krillc parents add --ca ca']],
  ['delete -c Customer_1', ['krillc delete -c Customer_1']],
  ['children remove --ca ca --child=list', ['krillc children remove --ca ca --child list']],
  [
    'pubserver publishers remove --publisher a/b',
    ['krillc pubserver publishers remove --publisher a/b'],
  ],
  ['delete --ca --token=secret', ['krillc delete']],
  ['roas list --ca ca', []],
  ['roas update --help', []],
])('krillc %s is recorded as %j', async (line, expected) => {
  const texts: string[] = [];
  const context = contextHere(
    {},
    { login: async () => 'alice', recordEvent: async ({ text }) => void texts.push(text) },
  );
  await recordKrillc(context, line.split(' '));
  expect(texts).toEqual(expected);
});
