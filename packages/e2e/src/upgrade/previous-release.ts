import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { runProgram } from '@krillmanager/testkit/run-program';

/** 2.0.0. A rolling upgrade from it, and a rollback to it, have to work. scripts/test.d/suites.yaml names it, too. */
export const previousCommit = '9f153c8f';
const root = fileURLToPath(new URL('../../../..', import.meta.url));

/** Returns the path of its archive. */
export async function previousRelease(): Promise<string> {
  const options = { env: process.env, timeoutMs: 15 * 60_000 };
  const program = `${root}/scripts/earlier-release`;
  const { code, stdout, stderr } = await runProgram(program, [previousCommit], options);
  if (code !== 0) throw new Error(`release ${previousCommit} cannot be built: ${stderr}`);
  return stdout.trim();
}

/** The name that `status` shows for the release in this archive. */
export function releaseIn(archive: string): string {
  const argv = ['-xzOf', archive, '--wildcards', '--occurrence', '*/release.json'];
  return JSON.parse(execFileSync('tar', argv, { encoding: 'utf8' })).release;
}
