import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { runProgram } from '../run-program.ts';

/** A rollback to this one has to work. scripts/test.d/prepare.sh names the releases, too. */
export const lastRelease = '5c30b340';
/** The releases whose volumes, files and commands later ones have to go on with. */
const commits = ['9a20383', '85a6ef85', lastRelease] as const;
export type EarlierRelease = (typeof commits)[number];
const root = fileURLToPath(new URL('../../../..', import.meta.url));

/** A clone without the history cannot build them. */
export const hasEarlierReleases = commits.every(
  (commit) =>
    spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status === 0,
);

/** Returns the path of its archive. */
export async function earlierRelease(
  commit: EarlierRelease,
  { optimised = false } = {},
): Promise<string> {
  const options = { env: process.env, deadlineMs: 15 * 60_000 };
  const program = `${root}/scripts/earlier-release`;
  const argv = optimised ? [commit] : ['--trial', commit];
  const { code, stdout, stderr } = await runProgram(program, argv, options);
  if (code !== 0) throw new Error(`release ${commit} cannot be built: ${stderr}`);
  return stdout.trim();
}
