import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { describeBudget } from './actions.ts';
import { automaticActions, isActionName } from './automatic-actions.ts';

const names = Object.keys(automaticActions).filter(isActionName);
const file = 'docs/reference.md';
const [begin, end] = ['<!-- actions -->', '<!-- end of actions -->'];

/** With KRILLMANAGER_WRITE=1, the test writes the table instead of comparing it. */
test('the manual has the table of all automatic actions', () => {
  const rows = names.map((name) => {
    const { does, trigger, limit, budget, isPausable } = automaticActions[name];
    const limits = [budget && `**${describeBudget(name)}**`, limit].filter(Boolean).join('; ');
    return `| \`${name}\` | ${does} | ${trigger} | ${limits} | ${isPausable ? 'suspended' : 'continues'} |`;
  });
  const head = [
    '| action | what it does | trigger | limit | in a pause |',
    '|---|---|---|---|---|',
  ];
  const text = readFileSync(file, 'utf8');
  expect(text).toContain(begin);
  const current = text.replace(new RegExp(`${begin}[\\s\\S]*${end}`), () =>
    [begin, ...head, ...rows, end].join('\n'),
  );
  if (process.env['KRILLMANAGER_WRITE'] === '1') writeFileSync(file, current);
  else expect(text).toBe(current);
});
