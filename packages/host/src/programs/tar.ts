import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { UserError } from '@krillmanager/core';
import { childSession, trackChild } from './child-sessions.ts';

interface TarOptions {
  /** Becomes its standard input. If this stream fails, tar's result is not complete. */
  readonly input?: Readable;
  /** Reads its standard output to the end. */
  readonly take?: (output: Readable) => Promise<unknown>;
  /** Exit codes that are no failure, beside 0. */
  readonly accept?: readonly number[];
  /** Without it, tar may take any time. */
  readonly timeoutMs?: number;
}

/**
 * Runs tar(1).
 * @returns its warnings
 * @throws UserError with tar's message
 */
export async function runTar(
  argv: readonly string[],
  { input, take = text, accept = [], timeoutMs }: TarOptions = {},
): Promise<string> {
  const late = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
  const tar = spawn('tar', argv, {
    cwd: '/',
    ...childSession(),
    env: { ...process.env, LC_ALL: 'C' },
    killSignal: 'SIGKILL',
    ...(late && { signal: late }),
  });
  trackChild(tar);
  const given = input === undefined ? tar.stdin.end() : pipeline(input, tar.stdin);
  const [said, [code], unsent] = await Promise.all([
    text(tar.stderr),
    once(tar, 'close') as Promise<[number | null]>,
    Promise.resolve(given).then(
      () => null,
      (error: Error) => error,
    ),
    take(tar.stdout),
  ]).catch((cause: unknown) => {
    if (!late?.aborted) throw cause;
    throw new UserError(`tar did not finish within ${Number(timeoutMs) / 1000} s`, { cause });
  });
  if (code !== 0 && !accept.includes(code ?? -1)) {
    throw new UserError(`tar: ${said.trim() || `exit code ${code}`}`);
  }
  if (unsent !== null) throw unsent;
  return said;
}
