import { hourMs, type ProxySettings, proxyEnvironment, UserError } from '@krillmanager/core';
import { runCommand } from '../run.ts';

/** rclone itself gives up much earlier if the other side does not answer. */
const timeoutMs = 6 * hourMs;

/** The shell's exit code for a missing program. */
const notFound = 127;
/** rclone's exit code for a missing directory. */
const noDirectory = 3;

/** The callers try again later, so a failure is reported soon. */
const defaultFlags = [
  '--log-format=',
  '--retries=1',
  '--low-level-retries=3',
  '--contimeout=15s',
  '--timeout=60s',
  // rclone would ask for each object again after writing it, which a key without s3:GetObject may
  // not. The store still checks the upload against its MD5.
  '--s3-no-head',
];

interface RcloneOptions {
  /** Files for `--files-from-raw=-`. */
  readonly names?: readonly string[];
  readonly proxy?: ProxySettings | undefined;
  /** On a remote of type `local`, only root may read what it writes. */
  readonly isSecret?: boolean;
  /** A directory that does not exist yet is listed as empty. */
  readonly mayBeMissing?: boolean;
  /** Each character of the output is one byte. */
  readonly isBinary?: boolean;
}

/**
 * Runs rclone with root's configuration, which has the secrets. Returns its output.
 * @throws UserError with rclone's last message
 */
export const rclone = async (argv: readonly string[], options?: RcloneOptions): Promise<string> =>
  (await runRclone(argv, options)).stdout;

async function runRclone(
  argv: readonly string[],
  { names = [], proxy = { except: [] }, isSecret, mayBeMissing, isBinary }: RcloneOptions = {},
) {
  const options = {
    input: names.map((name) => `${name}\n`).join(''),
    accept: [1, 2, 3, 4, 5, 6, 7, 8, 9, notFound],
    timeoutMs,
    environment: proxyEnvironment(proxy),
    encoding: isBinary ? 'latin1' : 'utf8',
  } as const;
  const start = ['sh', '-c', `${isSecret ? 'umask 077; ' : ''}exec rclone "$@"`, 'sh'] as const;
  const run = (...extraFlags: readonly string[]) =>
    runCommand([...start, ...defaultFlags, ...extraFlags, ...argv], options);
  // rclone tries to create the S3 bucket before it writes, which a restricted key may not. So try without that first.
  const first = await run('--s3-no-check-bucket');
  let result = first.stderr.includes('NoSuchBucket') ? await run() : first;
  // rclone also sends HEAD to see whether a path is an object, which needs s3:GetObject. Skipping that is only the
  // fallback, because wrappers such as compress rely on the answer.
  if (result.exitCode !== 0 && result.stderr.includes('Forbidden: Forbidden'))
    result = await run('--s3-no-check-bucket', '--s3-no-head-object');
  const { exitCode, stderr } = result;
  if (exitCode === 0 || (mayBeMissing && exitCode === noDirectory)) return result;
  if (exitCode === notFound)
    throw new UserError('rclone is missing', { hint: 'run "apt-get install rclone" on this node' });
  throw new UserError(`rclone: ${lastErrorLine(stderr)}`);
}

/** Whether a remote of type `crypt` has directories that were written with another password. */
export async function hasOtherPassword(remote: string, options: RcloneOptions): Promise<boolean> {
  // rclone leaves them out, and 1.60 says so only in its debug log. Names in clear fail earlier.
  const argv = ['lsf', '--dirs-only', '-vv', `${remote.split(':')[0]}:`];
  const { stderr } = await runRclone(argv, { ...options, mayBeMissing: true });
  return /undecryptable dir name: bad PKCS#7 padding/i.test(stderr);
}

/** In one line, without what may be a secret in a URL: its user and its query. */
export function lastErrorLine(stderr: string): string {
  const lines = stderr.trim().split('\n');
  const last = lines.findLastIndex((line) => /^(?:NOTICE: |CRITICAL: )?Failed to /.test(line));
  return lines
    .slice(last < 0 ? -3 : last)
    .join(' ')
    .replace(/^(?:NOTICE|CRITICAL): /, '')
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/(\w:\/\/)(?:[^\s/"@]*@)?([^\s"?]*)(?:\?[^\s"]*)?/g, '$1$2');
}

/** A path below a remote such as "s3:bucket/krill" or "sftp:". */
export const below = (remote: string, path: string): string =>
  `${remote}${/[:/]$/.test(remote) ? '' : '/'}${path}`;
