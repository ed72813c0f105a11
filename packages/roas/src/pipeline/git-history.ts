/**
 * The files of a pipeline, from the git repository of the working directory.
 *
 * Invariant: they come from the branch as the remote has it now, and never from the job's own checkout. So a late or
 * retried job cannot undo a newer commit, and a check sees what was merged since its branch began.
 */
import { listNames, minuteMs, rethrowAs, usageError } from '@krillmanager/core';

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
  /** The file as it was before the newest change of `changedPath`. */
  readonly readBefore: (path: string, changedPath: string) => Promise<Buffer | null>;
  /** The author, hash and message of so many of the branch's last commits that have changed the file. */
  readonly lastChanges: (path: string, commitCount: number) => Promise<string>;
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
    read: (path) => readFile(tree, path),
    allVersions: (path) => versionsIn(path, '--full-history', tip, head),
    branchVersions: (path) => versionsIn(path, '--first-parent', tip),
    readBefore: async (path, changedPath) => {
      if ((await gitText('diff', '--name-only', tip, tree, '--', changedPath)) !== '')
        return readFile(tip, path);
      const change = await gitText('rev-list', '-1', '--first-parent', tip, '--', changedPath);
      return readFile(`${change}^`, path);
    },
    lastChanges: (path, commitCount) =>
      gitText(
        'log',
        `-${commitCount}`,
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
  const { exitCode, stdout } = await git(
    ['merge-tree', '--write-tree', '--name-only', '--no-messages', tip, head],
    { accept: [1] },
  );
  const [tree = '', ...conflicts] = stdout.trim().split('\n');
  if (exitCode === 0) return tree;
  throw usageError(
    `this checkout has a conflict with ${branchName}, in ${listNames(conflicts)}`,
    'rebase it, or merge that branch into it',
  );
}

const readFile = async (commit: string, path: string): Promise<Buffer | null> =>
  (await Array.fromAsync(readFiles([commit], path)))[0] ?? null;

/** The file in each of the commits that has it. */
async function* readFiles(commits: readonly string[], path: string): AsyncGenerator<Buffer> {
  const { streamProgram } = await import('@krillmanager/host/programs/start-program');
  const input = commits.map((commit) => `${commit}:./${path}\n`).join('');
  const running = streamProgram(['git', 'cat-file', '--batch'], { input });
  let unread = Buffer.alloc(0);
  // Each answer is "NAME missing", or "HASH TYPE SIZE" and the content. A line break follows both.
  for await (const chunk of running.stdout) {
    unread = Buffer.concat([unread, chunk]);
    while (unread.includes('\n')) {
      const contentAt = unread.indexOf('\n') + 1;
      const [, type, size] = unread.toString('utf8', 0, contentAt - 1).split(' ');
      const end = size === undefined ? contentAt : contentAt + Number(size) + 1;
      if (end > unread.length) break;
      if (type === 'blob') yield unread.subarray(contentAt, end - 1);
      unread = unread.subarray(end);
    }
  }
  const { failed, shortMessage } = await running;
  if (failed) await explainFailure(new Error(shortMessage));
}

const explainFailure = rethrowAs(
  'cannot read the files from git',
  'nothing was changed; a pipeline needs git 2.38 or later, and a clone that can fetch its branch from "origin"',
);

const gitText = async (...argv: string[]): Promise<string> => (await git(argv)).stdout.trim();

async function git(argv: readonly string[], options: { accept?: readonly number[] } = {}) {
  // Imported late: the client loads each module from its source, and its other commands start no program.
  const { runCommand } = await import('@krillmanager/host/run');
  return runCommand(['git', ...argv], {
    ...options,
    timeoutMs: 10 * minuteMs,
  }).catch(explainFailure);
}
