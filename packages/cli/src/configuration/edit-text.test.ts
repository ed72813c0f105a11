import { existsSync, statSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { openText } from './edit-text.ts';

test('an editor with options changes the text, in a file that only root can read', async () => {
  const opened = await openText('km.yaml', 'level: warn\n');
  expect(statSync(opened.file).mode & 0o777).toBe(0o600);
  const environment = { VISUAL: "sed -i 's/warn/info/'", EDITOR: 'false' };
  expect(await opened.edit(environment)).toBe('level: info\n');
  await opened.remove();
  expect(existsSync(opened.file)).toBe(false);
});

test.each([
  ['false', 'the editor false failed with exit code 1'],
  ['no-such-editor', 'the editor no-such-editor failed with exit code 127'],
])('an editor that fails is an error: %s', async (EDITOR, message) => {
  const opened = await openText('km.yaml', '');
  await expect(opened.edit({ EDITOR })).rejects.toMatchObject({ message, exitCode: 1 });
  await opened.remove();
});
