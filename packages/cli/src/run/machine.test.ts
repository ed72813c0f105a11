import { writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { openCommandMachine } from './machine.ts';

test.each([
  ['echo alice', 'alice'],
  ['exit 1', 'deploy'],
])('after two sudos, with a logname that does "%s", the author is %s', async (script, author) => {
  const directory = temporaryDirectory();
  writeFileSync(`${directory}/logname`, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const { PATH, SUDO_USER = '' } = process.env;
  Object.assign(process.env, { PATH: `${directory}:${PATH}`, SUDO_USER: 'deploy' });
  const login = await openCommandMachine().login();
  Object.assign(process.env, { PATH, SUDO_USER });
  expect(login).toBe(author);
});
