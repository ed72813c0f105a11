import { expect, test } from '@jest/globals';
import { contextHere } from '../testing/this-machine.ts';
import { recordKrillc } from './record-command.ts';

async function eventsOf(argv: readonly string[]): Promise<string[]> {
  const texts: string[] = [];
  const context = contextHere(
    {},
    { login: async () => 'alice', recordEvent: async ({ text }) => void texts.push(text) },
  );
  await recordKrillc(context, argv);
  return texts;
}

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
  expect(await eventsOf(line.split(' '))).toEqual(expected);
});

test("an option inside another option's value is not recorded", async () => {
  const argv = ['roas', 'update', '--add', '192.0.2.0/24 => 64496 # was --ca old', '--ca', 'new'];
  expect(await eventsOf(argv)).toEqual(['krillc roas update --ca new']);
});
