import { join } from 'node:path';
import { paths, UserError } from '@krillmanager/core';
import { describeExit, runCommand, startOnTerminal, startProgram } from '@krillmanager/host';

const installed = join(paths.release, 'krillmanager');
const signals = ['SIGINT', 'SIGTERM'] as const;

/**
 * Runs the release that is installed now, on this terminal.
 * @returns its exit code; null if it was interrupted
 */
export async function runInstalled(
  argv: readonly string[],
  program = installed,
): Promise<number | null> {
  const running = startOnTerminal([program, ...argv]);
  let isInterrupted = false;
  const interrupt = (signal: NodeJS.Signals): void => {
    isInterrupted = true;
    // A terminal sends its own signal to both.
    if (signal === 'SIGTERM') running.nodeChildProcess.kill(signal);
  };
  for (const signal of signals) process.on(signal, interrupt);
  const { exitCode = null, code, cause } = await running;
  for (const signal of signals) process.off(signal, interrupt);
  // It could not be started.
  if (code !== undefined) throw cause;
  return isInterrupted && exitCode !== 0 ? null : exitCode;
}

/** The keys that the release in this directory knows, as JSON Schema. Every release prints them. */
export async function schemaOf(directory: string): Promise<object> {
  const { stdout } = await runCommand([join(directory, 'krillmanager'), 'config', 'schema']);
  try {
    return JSON.parse(stdout);
  } catch (cause) {
    throw new UserError('the program of that release does not list its settings', {
      hint: 'nothing was changed; build or fetch its archive again',
      cause,
    });
  }
}

/** Lets the release in this directory try its Krill on a copy of the data. @returns what has failed */
export async function tryKrillOf(directory: string): Promise<string | null> {
  const program = join(directory, 'krillmanager');
  // In this session, so that Ctrl-C reaches it.
  const options = { stdin: 'ignore', stderr: 'inherit', detached: false, cleanup: false } as const;
  const trial = await startProgram([program, 'try-new-krill'], options);
  if (trial.failed) return `the trial has exited with ${describeExit(trial)}`;
  return (JSON.parse(trial.stdout) as { readonly failure: string | null }).failure;
}
