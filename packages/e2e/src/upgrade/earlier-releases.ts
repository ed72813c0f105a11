import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { runProgram } from '@krillmanager/testkit/run-program';

/** A rollback to this one has to work. scripts/test.d/suites.yaml names the releases, too. */
export const lastRelease = '82ac80ef';
/** The releases whose volumes, files and commands later ones have to go on with. */
export type EarlierRelease =
  | '9a20383' // the first build of 1.0.0
  | '85a6ef85' // the second build of 1.0.0
  | '5c30b340' // the third and last build of 1.0.0
  | '9de533c8' // 1.1.0
  | '89c7cb31' // 1.2.0
  | '33609a9a' // 1.3.0
  | 'd81d9430' // 1.4.0
  | '5705f6f5' // 1.5.0
  | typeof lastRelease; // 1.6.0
const root = fileURLToPath(new URL('../../../..', import.meta.url));

/** Returns the path of its archive. */
export async function earlierRelease(
  commit: EarlierRelease,
  { optimised = false } = {},
): Promise<string> {
  const options = { env: process.env, timeoutMs: 15 * 60_000 };
  const program = `${root}/scripts/earlier-release`;
  const argv = optimised ? [commit] : ['--trial', commit];
  const { code, stdout, stderr } = await runProgram(program, argv, options);
  if (code !== 0) throw new Error(`release ${commit} cannot be built: ${stderr}`);
  return stdout.trim();
}

/** The name that `status` shows for the release in this archive. */
export function releaseIn(archive: string): string {
  const argv = ['-xzOf', archive, '--wildcards', '--occurrence', '*/release.json'];
  return JSON.parse(execFileSync('tar', argv, { encoding: 'utf8' })).release;
}
