/*
 * The one place that starts programs. `runCommand` in ../run.ts is built on it, and suits most callers.
 * scripts/test.d/allowed-imports.ts names the exceptions.
 */
import { execa, type Options } from 'execa';
import { childSession } from './child-sessions.ts';

/** A program's name and its arguments. No shell interprets them. */
export type Argv = readonly [program: string, ...rest: string[]];

/** A failure is part of the result. The C locale keeps the output readable for parsers. */
export const startProgram = <Given extends Options>([program, ...rest]: Argv, options: Given) =>
  execa({ reject: false })(program, rest, {
    ...childSession(),
    ...options,
    env: { ...options.env, LC_ALL: 'C' },
  } as Given);

type StreamOptions = Pick<Options, 'cwd' | 'cancelSignal'> & { readonly input?: string };

/**
 * For output of any size. The program goes on only as fast as the caller reads `stdout`.
 * Its errors are discarded, unless the caller reads `stderr` at once.
 */
export function streamProgram(argv: Argv, options: StreamOptions = {}) {
  const running = startProgram(argv, { ...options, buffer: false });
  // Otherwise execa would discard the output, too.
  running.stdout.pause();
  return running;
}

/** Runs a program for the operator: on this terminal, with its signals and in its locale. */
export const startOnTerminal = ([program, ...rest]: Argv) =>
  execa(program, rest, { stdio: 'inherit', reject: false, cleanup: false });

/** How a program has failed. `code` says why it could not be started, such as ENOENT. */
export const describeExit = (
  exit: Partial<Record<'signal' | 'code' | 'exitCode', unknown>>,
): string => String(exit.signal ?? exit.code ?? `exit code ${exit.exitCode}`);
