import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { UserError } from '@krillmanager/core';
import { abandon, within } from '../run.ts';
import { trackChild } from './child-sessions.ts';
import { describeExit, streamProgram } from './start-program.ts';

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
  const tar = streamProgram(['tar', ...argv], { cwd: '/' });
  trackChild(tar.nodeChildProcess);
  const inputSent = input === undefined ? tar.stdin.end() : pipeline(input, tar.stdin);
  const inputFailure = Promise.resolve(inputSent).then(
    () => null,
    (error: Error) => error,
  );
  const running = Promise.all([text(tar.stderr), tar, inputFailure, take(tar.stdout)]);
  const result = await (timeoutMs === undefined ? running : within(timeoutMs, running));
  if (result === null) throw abandon(['tar'], Number(timeoutMs), tar);
  const [stderr, exit, inputError] = result;
  if (![0, ...accept].includes(exit.exitCode ?? -1))
    throw new UserError(`tar: ${stderr.trim() || describeExit(exit)}`);
  if (inputError !== null) throw inputError;
  return stderr;
}
