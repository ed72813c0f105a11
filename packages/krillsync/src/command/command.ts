import { EventEmitter } from 'node:events';
import { setImmediate as settled } from 'node:timers/promises';
import { SourceError } from '@krillmanager/rrdp/source-error';
import { accept } from '../checks/hold-files.ts';
import { repair, type VerifyResult, verify } from '../checks/verify.ts';
import { whyUnhealthy } from '../daemon/health.ts';
import { makeDirectories } from '../durable.ts';
import { KrillsyncError, kindOf, messageOf } from '../krillsync-error.ts';
import type { Setup } from '../setup.ts';
import { catchUpTree } from '../update/catch-up-tree.ts';
import { lockStateDirectory } from '../update/lock.ts';
import { update } from '../update/update.ts';
import { createSetup } from './create-setup.ts';
import type { KrillsyncIo } from './define-options.ts';
import { dryRun } from './dry-run.ts';
import { levelOf, progressOn, type TextOutput, textLog } from './log.ts';
import { type Invocation, type Options, parseOptions } from './options.ts';

/**
 * Runs the command. Never throws.
 *
 * @param argv without the program's name.
 * @returns the exit code: 0 for success, even without changes, and 1 for all errors, including
 * usage.
 */
export async function runKrillsync(argv: readonly string[], io: KrillsyncIo): Promise<number> {
  const [first, dir, peersFile, hintFile] = argv;
  const stdoutError = watchErrors(io.stdout);
  // If the log cannot be written, e.g. on a full disk, the command must continue.
  watchErrors(io.stderr);
  try {
    if (first === 'marker-child' && dir !== undefined) {
      const { runMarkerChild } = await import('../barrier/marker-child.ts');
      await runMarkerChild(dir, process.stdin, process.stdout, peersFile, hintFile);
      return 0;
    }
    const code = await dispatch(parseOptions(argv, io), io);
    // If the result cannot be written, the command must fail.
    await settled();
    const lastError = stdoutError();
    if (lastError)
      throw new KrillsyncError('local', `cannot write to stdout: ${lastError.message}`);
    return code;
  } catch (error) {
    textLog(io.stderr, 'error').error(messageOf(error));
    if (argv.includes('--json')) printJson(io.stdout, failure(error));
    return 1;
  }
}

const failure = (error: unknown) => ({
  result: 'failed',
  fault: kindOf(error),
  error: messageOf(error),
  reason: error instanceof SourceError ? error.reason : undefined,
});

/** @returns a function that gives the last error of this output. */
function watchErrors(output: TextOutput): () => Error | undefined {
  let lastError: Error | undefined;
  if (output instanceof EventEmitter) {
    output.on('error', (error) => {
      lastError = error;
    });
  }
  return () => lastError;
}

type StateDirInvocation = Extract<Invocation, { stateDir: string }>;

async function dispatch(invocation: Invocation, io: KrillsyncIo): Promise<number> {
  switch (invocation.do) {
    case 'exit':
      return 0;
    case 'health':
      return printHealth(invocation, io);
    case 'accept':
      return acceptHeld(invocation, io);
    case 'dry run':
      return printDryRun(invocation.options, io);
    case 'verify':
      return verifyOrRepair('verify', invocation.options, io);
    default:
      return runLocked(invocation.do, invocation.options, io);
  }
}

function printHealth(
  { stateDir, json }: StateDirInvocation,
  { stdout, stderr }: KrillsyncIo,
): number {
  const problem = whyUnhealthy(stateDir, Date.now());
  if (problem !== undefined) stderr.write(`krillsync: ${problem}\n`);
  const isHealthy = problem === undefined;
  if (json) printJson(stdout, isHealthy ? { result: 'well' } : failure(new Error(problem)));
  return isHealthy ? 0 : 1;
}

function acceptHeld({ stateDir, json }: StateDirInvocation, { stdout }: KrillsyncIo): number {
  const version = accept(stateDir);
  if (!version) throw new KrillsyncError('usage', `nothing is held in ${stateDir}`);
  if (json) printJson(stdout, { result: 'accepted', ...version });
  else stdout.write(`accepted: session ${version.session} serial ${version.serial}\n`);
  return 0;
}

async function runLocked(task: 'once' | 'watch' | 'repair', options: Options, io: KrillsyncIo) {
  // NGINX and rsyncd run as other users and must read our files.
  process.umask(0o022);
  makeDirectories(options.stateDir);
  const lock = lockStateDirectory(options.stateDir);
  try {
    if (task === 'watch') {
      const { daemon } = await import('../daemon/daemon.ts');
      return await daemon(options, io);
    }
    return task === 'once'
      ? await updateOnce(options, io)
      : await verifyOrRepair('repair', options, io);
  } finally {
    lock.release();
  }
}

async function updateOnce(options: Options, io: KrillsyncIo): Promise<number> {
  const result = await withSetup(options, io, async (setup) => {
    const updateResult = await update(setup).catch(async (error: unknown) => {
      if (kindOf(error) === 'source') await catchUpTree(setup);
      throw error;
    });
    await compressIf(options.gzip, setup);
    return updateResult;
  });
  const { result: what, session, serial } = result;
  logOf(options, io).info(`${what}: session ${session} serial ${serial}`);
  if (options.json) printJson(io.stdout, result);
  return 0;
}

const logOf = ({ verbosity }: Options, { stderr }: KrillsyncIo) =>
  textLog(stderr, levelOf(verbosity));

/** Runs a task that shows its progress on a terminal. */
async function withSetup<T>(
  options: Options,
  io: KrillsyncIo,
  task: (setup: Setup) => Promise<T>,
): Promise<T> {
  const progress = options.verbosity < 0 ? undefined : progressOn(io.stderr);
  const stop = io.stop ?? new AbortController().signal;
  const setup = await createSetup(options, io.version, logOf(options, io), stop);
  try {
    return await task({ ...setup, thorough: true, progress });
  } finally {
    progress?.clear();
  }
}

async function compressIf(isWanted: boolean | undefined, setup: Setup): Promise<void> {
  if (!isWanted) return;
  setup.progress?.show('making compressed copies');
  const { compressServed } = await import('../daemon/compress.ts');
  await compressServed(setup);
}

async function printDryRun(options: Options, io: KrillsyncIo): Promise<number> {
  const result = await withSetup(options, io, dryRun);
  if (options.json) printJson(io.stdout, result);
  else io.stdout.write(`${result.plan}: ${result.because}\n`);
  if (!options.json && result.modules) io.stdout.write(`modules: ${result.modules.join(' ')}\n`);
  return result.plan === 'refuse' || result.plan === 'held' ? 1 : 0;
}

/** `verify` takes no lock and writes nothing, so it can check what a running daemon serves. */
async function verifyOrRepair(task: 'verify' | 'repair', options: Options, io: KrillsyncIo) {
  const printFaults = ({ faults }: VerifyResult) => {
    for (const fault of options.json ? [] : faults) io.stderr.write(`krillsync: ${fault}\n`);
  };
  const result = await withSetup(options, io, async (setup) => {
    const verdict = await verify(setup);
    if (task === 'verify' || verdict.result === 'sound') return verdict;
    setup.progress?.clear();
    printFaults(verdict);
    await repair(setup, verdict);
    await compressIf(options.gzip, setup);
    return { ...(await verify(setup)), before: verdict.faults };
  });
  printFaults(result);
  if (options.json) printJson(io.stdout, result);
  return result.result === 'sound' ? 0 : 1;
}

const printJson = (output: TextOutput, result: object): void =>
  void output.write(`${JSON.stringify(result)}\n`);
