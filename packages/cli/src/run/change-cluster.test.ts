import { expect, jest, test } from '@jest/globals';
import { parseIp, UserError } from '@krillmanager/core';
import type { Plan } from '@krillmanager/plan';
import { requireEmpty } from './change-cluster.ts';

const left: Plan = { version: 1, steps: [{ kind: 'member.forget', node: parseIp('10.0.0.3') }] };

test('steps that are still needed at the end are shown, and the command exits with 5', () => {
  let shown = '';
  const spy = jest.spyOn(process.stderr, 'write').mockImplementation((text) => {
    shown += text;
    return true;
  });
  let thrown: unknown = null;
  try {
    requireEmpty({ version: 1, steps: [] }, process.stderr);
    requireEmpty(left, process.stderr);
  } catch (error) {
    thrown = error;
  }
  spy.mockRestore();
  expect(thrown).toBeInstanceOf(UserError);
  expect(thrown).toMatchObject({ exitCode: 5, message: expect.stringContaining('still needed') });
  expect(shown).toMatch(/^1\. .*10\.0\.0\.3.*\n$/);
});
