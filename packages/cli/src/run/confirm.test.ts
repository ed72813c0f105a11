import { expect, test } from '@jest/globals';
import { confirm, requireWord } from './confirm.ts';

const act = { what: 'Leaving', warnings: ['all of it'], word: 'leave' };

test('with --yes there is no question', async () => {
  await expect(confirm(act, { yes: true, input: false }, process.stderr)).resolves.toBeUndefined();
});

test('without a terminal, or with --no-input, nothing is done and the exit code is 3', async () => {
  await expect(confirm(act, { input: false }, process.stderr)).rejects.toMatchObject({
    exitCode: 3,
    message: 'Leaving needs a confirmation:\n  all of it',
    hint: expect.stringContaining('--yes'),
  });
});

test.each([
  ['another word', async () => 'yes'],
  ['Ctrl-C', async () => Promise.reject(new Error('User force closed the prompt with SIGINT'))],
])('%s counts as no', async (_what, ask) => {
  await expect(requireWord(act, ask)).rejects.toMatchObject({
    exitCode: 3,
    message: 'Leaving was not confirmed',
  });
  await expect(requireWord(act, async () => 'leave ')).resolves.toBeUndefined();
});
