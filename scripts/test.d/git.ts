import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

const git = (...words: readonly string[]): string =>
  execFileSync('git', words, { encoding: 'utf8', maxBuffer: 2 ** 28 });

/** The hash of a commit; null if this clone lacks it, or is no clone. */
export function findCommit(name: string): string | null {
  const words = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`];
  return spawnSync('git', words, { encoding: 'utf8' }).stdout?.trim() || null;
}

/** HEAD; null if the working tree differs from it. */
export function cleanCommit(): string | null {
  const head = findCommit('HEAD');
  return head !== null && changesSince(head).length === 0 ? head : null;
}

/** The number of commits up to this one; null in a shallow clone, which cannot tell. */
export const commitCount = (commit: string): number | null =>
  git('rev-parse', '--is-shallow-repository').trim() === 'true'
    ? null
    : Number(git('rev-list', '--count', commit));

/** The last commit that HEAD shares with another one. Later commits there are no changes of ours. */
export const branchPoint = (commit: string): string => git('merge-base', commit, 'HEAD').trim();

export interface Change {
  readonly path: string;
  /** False for a picture, and for a page whose code blocks are the same. Suites run these blocks. */
  readonly isCode: boolean;
}

/** What differs between a commit and the working tree. A renamed file counts under both names. */
export function changesSince(commit: string): readonly Change[] {
  const tracked = git('diff', '--name-only', '--no-renames', '-z', commit, '--');
  const untracked = git('ls-files', '--others', '--exclude-standard', '-z');
  const paths = `${tracked}${untracked}`.split('\0').filter(Boolean);
  return paths.map((path) => ({
    path,
    isCode: path.endsWith('.md') ? hasOtherBlocks(path, commit) : !isDocument(path),
  }));
}

/** The rules of Prometheus and the dashboard are in docs/, too, but they are programs. */
export const isDocument = (path: string): boolean => /\.md$|^docs\/.*\.png$/.test(path);

function hasOtherBlocks(page: string, commit: string): boolean {
  const blocks = (text: string): string => String(text.match(/^```.*?^```$/gms));
  const before = spawnSync('git', ['show', `${commit}:${page}`], { encoding: 'utf8' }).stdout;
  return blocks(before) !== blocks(existsSync(page) ? readFileSync(page, 'utf8') : '');
}
