import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { minuteMs } from '@krillmanager/core';
import { runProgram } from '@krillmanager/testkit/run-program';

export const root = fileURLToPath(new URL('../../../..', import.meta.url));

/** Runs a shell command in a Debian that has only apt, with the files in its /root. */
export const inNewDebian = (
  suite: string,
  files: readonly string[],
  command: string,
): Promise<string> =>
  runScript(
    'scripts/package.d/try',
    suite,
    ...files.map((file) => resolve(root, file)),
    '--',
    command,
  );

/** Runs a script of this checkout. @returns its output */
export async function runScript(script: string, ...argv: readonly string[]): Promise<string> {
  const options = { env: process.env, timeoutMs: 15 * minuteMs };
  const { code, stdout, stderr } = await runProgram(`${root}${script}`, argv, options);
  if (code !== 0) throw new Error(`${script} exits with ${code}\n${stderr}`);
  return stdout;
}
