import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { paths, UserError } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';

const installed = join(paths.release, 'krillmanager');
const signals = ['SIGINT', 'SIGTERM'] as const;

/** Whether the release that is installed now has this command. */
export const knowsCommand = async (name: string, program = installed): Promise<boolean> =>
  (await runCommand([program, 'help', name], { accept: [1, 2] })).exitCode === 0;

/**
 * Runs the release that is installed now, on this terminal.
 * @returns its exit code; null if it was interrupted
 */
export async function runInstalled(
  argv: readonly string[],
  program = installed,
): Promise<number | null> {
  const running = spawn(program, argv, { stdio: 'inherit' });
  let isInterrupted = false;
  const interrupt = (signal: NodeJS.Signals): void => {
    isInterrupted = true;
    // A terminal sends its own signal to both.
    if (signal === 'SIGTERM') running.kill(signal);
  };
  for (const signal of signals) process.on(signal, interrupt);
  const [code] = (await once(running, 'close')) as [number | null];
  for (const signal of signals) process.off(signal, interrupt);
  return isInterrupted && code !== 0 ? null : code;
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
  const running = spawn(program, ['try-new-krill'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [said, [code, signal]] = await Promise.all([text(running.stdout), once(running, 'close')]);
  if (code !== 0) return `the trial has exited with ${signal ?? `exit code ${code}`}`;
  return (JSON.parse(said) as { readonly failure: string | null }).failure;
}
