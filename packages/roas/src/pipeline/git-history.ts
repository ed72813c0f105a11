/**
 * The files of a pipeline, from the git repository of the working directory.
 *
 * Invariant: they come from the branch as the remote has it now, and never from the job's own checkout. So a late or
 * retried job cannot undo a newer commit, and a check sees what was merged since its branch began.
 */
import { minuteMs, rethrowAs, usageError } from '@krillmanager/core';

export interface Revision {
  /** Such as "commit 1f3a9c2e of the default branch". */
  readonly title: string;
  /** Whether the branch still has no later commit. */
  readonly isNewest: () => Promise<boolean>;
  /** Null if there is no such file. */
  readonly read: (path: string) => Promise<Buffer | null>;
  /** The file in all earlier commits, also those of merged branches. */
  readonly allVersions: (path: string) => AsyncIterable<Buffer>;
  /** The file as the branch itself has had it, newest first. */
  readonly branchVersions: (path: string) => AsyncIterable<Buffer>;
  /** The author, hash and message of the branch's last commit that has changed the file. */
  readonly lastChange: (path: string) => Promise<string>;
}

/**
 * @param branch the remote's default branch if undefined
 * @param withMerge the result of merging the checkout into the branch, instead of the branch itself
 * @throws UserError
 */
export async function openRevision(
  branch: string | undefined,
  withMerge: boolean,
): Promise<Revision> {
  const name = branch === undefined ? 'the default branch' : `the branch ${branch}`;
  const isShallow = (await gitText('rev-parse', '--is-shallow-repository')) === 'true';
  const reference = branch === undefined ? 'HEAD' : `refs/heads/${branch}`;
  await git([
    'fetch',
    '--quiet',
    '--no-tags',
    ...(isShallow ? ['--unshallow'] : []),
    'origin',
    reference,
  ]);
  const [tip, head] = [
    await gitText('rev-parse', 'FETCH_HEAD'),
    await gitText('rev-parse', 'HEAD'),
  ];
  const [tipName, headName] = [tip.slice(0, 8), head.slice(0, 8)];
  const isMerged = (await gitText('rev-list', '--max-count=1', head, `^${tip}`)) === '';
  if (!isMerged && !withMerge) {
    throw usageError(
      `this checkout, ${headName}, is not part of ${name}`,
      'nothing was changed; merge it first, or name the branch that Krill follows with --branch',
    );
  }
  const tree = isMerged ? tip : await mergedTree(tip, head, name);
  const versionsIn = async function* (path: string, ...range: string[]) {
    const commits = await gitText('rev-list', ...range, '--', path);
    yield* readFiles(commits.split('\n').filter(Boolean), path);
  };
  return {
    title: isMerged
      ? `${name} at ${tipName}`
      : `the merge of ${headName} into ${name} at ${tipName}`,
    isNewest: async () =>
      (await gitText('ls-remote', 'origin', reference)).includes(`${tip}\t${reference}`),
    read: async (path) => (await Array.fromAsync(readFiles([tree], path)))[0] ?? null,
    allVersions: (path) => versionsIn(path, '--full-history', tip, head),
    branchVersions: (path) => versionsIn(path, '--first-parent', tip),
    lastChange: (path) =>
      gitText(
        'log',
        '-1',
        '--first-parent',
        '--abbrev=8',
        '--format=%an <%ae>, %h, %B',
        tip,
        '--',
        path,
      ),
  };
}

async function mergedTree(tip: string, head: string, branchName: string): Promise<string> {
  const { exitCode, stdout } = await git(['merge-tree', '--write-tree', tip, head], {
    accept: [1],
  });
  if (exitCode === 0) return stdout.toString().trim();
  throw usageError(
    `this checkout has a conflict with ${branchName}`,
    'rebase it, or merge that branch into it',
  );
}

/** So many of the largest files fit into the 100 MB that a program may print. */
const versionsPerCall = 5;

/** The file in each of the commits that has it. */
async function* readFiles(commits: readonly string[], path: string): AsyncGenerator<Buffer> {
  for (let first = 0; first < commits.length; first += versionsPerCall) {
    const names = commits
      .slice(first, first + versionsPerCall)
      .map((commit) => `${commit}:./${path}\n`);
    const { stdout } = await git(['cat-file', '--batch'], { input: names.join('') });
    // Each answer is "NAME missing", or "HASH TYPE SIZE" and the content. A line break follows both.
    for (let at = 0; at < stdout.length;) {
      const contentAt = stdout.indexOf('\n', at) + 1;
      const [, type, size] = stdout.toString('utf8', at, contentAt - 1).split(' ');
      at = size === undefined ? contentAt : contentAt + Number(size) + 1;
      if (type === 'blob') yield stdout.subarray(contentAt, at - 1);
    }
  }
}

const gitText = async (...argv: string[]): Promise<string> =>
  (await git(argv)).stdout.toString().trim();

async function git(
  argv: readonly string[],
  options: { input?: string; accept?: readonly number[] } = {},
) {
  // Imported late: the client loads each module from its source, and its other commands start no program.
  const { runCommand } = await import('@krillmanager/host/run');
  const { exitCode, stdout } = await runCommand(['git', ...argv], {
    ...options,
    encoding: 'latin1',
    timeoutMs: 10 * minuteMs,
  }).catch(
    rethrowAs(
      'cannot read the files from git',
      'nothing was changed; a pipeline needs git 2.38 or later, and a clone that can fetch its branch from "origin"',
    ),
  );
  return { exitCode, stdout: Buffer.from(stdout, 'latin1') };
}
