import { hourMs, type ProxySettings, proxyEnvironment, UserError } from '@krillmanager/core';
import { runCommand } from '../run.ts';

/** rclone itself ends much earlier if the other side does not answer. */
const timeoutMs = 6 * hourMs;

/** The shell's exit code for a missing program. */
const notFound = 127;

/** The callers try again later, so a failure is reported soon. */
const usual = [
  '--log-format=',
  '--retries=1',
  '--low-level-retries=3',
  '--contimeout=15s',
  '--timeout=60s',
];

interface RcloneOptions {
  /** Files for `--files-from-raw=-`. */
  readonly names?: readonly string[];
  readonly proxy?: ProxySettings | undefined;
  /** On a remote of type `local`, only root may read what it writes. */
  readonly isSecret?: boolean;
}

/**
 * Runs rclone with root's configuration, which has the secrets. Returns its output.
 * @throws UserError with rclone's last message
 */
export async function rclone(
  argv: readonly string[],
  { names = [], proxy = { except: [] }, isSecret }: RcloneOptions = {},
): Promise<string> {
  const input = names.map((name) => `${name}\n`).join('');
  const accept = [1, 2, 3, 4, 5, 6, 7, 8, 9, notFound];
  const options = { input, accept, timeoutMs, environment: proxyEnvironment(proxy) };
  const start = ['sh', '-c', `${isSecret ? 'umask 077; ' : ''}exec rclone "$@"`, 'sh'] as const;
  const run = (...more: readonly string[]) =>
    runCommand([...start, ...usual, ...more, ...argv], options);
  // rclone makes an S3 bucket before it writes, and a key for one bucket may not do that.
  const first = await run('--s3-no-check-bucket');
  const { exitCode, stdout, stderr } = first.stderr.includes('NoSuchBucket') ? await run() : first;
  if (exitCode === 0) return stdout;
  if (exitCode === notFound) throw new UserError('rclone is missing: run "apt-get install rclone"');
  throw new UserError(`rclone: ${lastWords(stderr)}`);
}

/** In one line, without what may be a secret in a URL: its user and its query. */
export function lastWords(stderr: string): string {
  const lines = stderr.trim().split('\n');
  const last = lines.findLastIndex((line) => line.startsWith('Failed to '));
  return lines
    .slice(last < 0 ? -3 : last)
    .join(' ')
    .replaceAll(/(\w:\/\/)(?:[^\s/"@]*@)?([^\s"?]*)(?:\?[^\s"]*)?/g, '$1$2');
}

/** A path below a remote such as "s3:bucket/krill" or "sftp:". */
export const below = (remote: string, path: string): string =>
  `${remote}${/[:/]$/.test(remote) ? '' : '/'}${path}`;

/** Whether rclone encrypts what it writes to "NAME:PATH". */
export async function isEncrypted(remote: string): Promise<boolean> {
  const [name] = remote.split(':');
  const listed = (await rclone(['listremotes', '--long'])).split('\n');
  return listed.some((line) => line.replace(/: +/, ':') === `${name}:crypt`);
}
