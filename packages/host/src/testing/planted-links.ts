import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { mayMount } from '../files/without-links.ts';

/** A view without links needs the right to mount. */
export const testWithViews = mayMount() ? test : test.skip;

/** Puts a symbolic link in the place of what is there, as a compromised Krill could. */
export function plantLink(path: string, target: string): void {
  rmSync(path, { recursive: true, force: true });
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
}

/** Lets a shell script stand in for a program. So a test can plant a link at the worst moment. */
export async function withProgram<T>(name: string, script: string, use: () => Promise<T>) {
  const directory = temporaryDirectory();
  const { PATH } = process.env;
  writeFileSync(join(directory, name), `#!/bin/sh\nPATH='${PATH}'\n${script}\n`, { mode: 0o755 });
  Object.assign(process.env, { PATH: `${directory}:${PATH}` });
  try {
    return await use();
  } finally {
    Object.assign(process.env, { PATH });
  }
}
