import { addAbortListener } from 'node:events';
import { UserError } from '@krillmanager/core';
import { trackChild } from './programs/child-sessions.ts';
import { type Argv, startProgram } from './programs/start-program.ts';

interface RunOptions {
  /** Milliseconds until the program is killed (SIGKILL); 30 s if absent. */
  readonly timeoutMs?: number;
  /** Ends the program early, as the timeout does. */
  readonly signal?: AbortSignal;
  /** The program's standard input. It is the only way to pass a secret. */
  readonly input?: string;
  /** Exit codes that are answers, not failures. 0 always is. */
  readonly accept?: readonly number[];
  /** Variables beside those of this process. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The program gets no variable of this process, and starts in the root directory. */
  readonly isolated?: boolean;
  /** A descriptor of this process that becomes the program's standard input. */
  readonly stdin?: number;
  /** With `latin1`, each character of the output is one byte. */
  readonly encoding?: 'utf8' | 'latin1';
}

/** The program did not exit in time. It may continue to exist until the kernel can kill it. */
export class CommandTimeoutError extends UserError {
  /** Resolves when the program has exited; never rejects. */
  readonly ended: Promise<void>;

  constructor(program: string, timeoutMs: number, ended: Promise<void>) {
    super(`${program} did not finish within ${timeoutMs / 1000} s`);
    this.ended = ended;
  }
}

/** The program is not in PATH, to which the executable has added the system's directories. */
export class MissingProgramError extends UserError {
  readonly program: string;

  constructor(program: string) {
    super(`${program} is not installed`, {
      hint: `install the package that has "${program}" and run the command again`,
    });
    this.program = program;
  }
}

const commandTimeoutMs = 30_000;
const quotedLines = 5;

/**
 * Runs a program to its end, and returns its output.
 * @throws UserError with the program, its exit code and the last lines of its standard error;
 *   CommandTimeoutError if it was killed because it took too long.
 */
export async function runCommand(
  argv: Argv,
  { timeoutMs = commandTimeoutMs, accept = [], signal, ...options }: RunOptions = {},
) {
  const running = start(argv, options);
  trackChild(running.nodeChildProcess);
  const result = await within(timeoutMs, running, signal);
  if (result === null) throw abandon(argv, timeoutMs, running);
  if (result.failed && !accept.includes(result.exitCode ?? -1)) throw failure(argv, result);
  return { stdout: result.stdout, stderr: result.stderr, exitCode: result.exitCode ?? 0 };
}

function start(argv: Argv, options: RunOptions) {
  const { input = '', stdin, environment, isolated, encoding = 'utf8' } = options;
  return startProgram(argv, {
    env: { ...environment },
    ...(isolated && { extendEnv: false, cwd: '/' }),
    // execa accepts any descriptor, but its types allow only the first ten.
    ...(stdin === undefined ? { input } : { stdin: stdin as 3 }),
    encoding,
    stripFinalNewline: false,
  });
}

type Running = ReturnType<typeof start>;
type Finished = Awaited<Running>;

/** SIGKILL does not stop a program that hangs in the kernel, so its exit is not awaited. */
export function abandon(
  [program]: Argv,
  timeoutMs: number,
  running: Pick<Running, 'nodeChildProcess'>,
): CommandTimeoutError {
  const child = running.nodeChildProcess;
  const ended = new Promise<void>((resolve) => {
    child.once('exit', () => resolve());
    // It may have exited already, while its output was still open or this process was busy.
    if (child.exitCode !== null || child.signalCode !== null) resolve();
  });
  child.kill('SIGKILL');
  child.unref();
  for (const stream of child.stdio) stream?.destroy();
  return new CommandTimeoutError(program, timeoutMs, ended);
}

function failure([program]: Argv, result: Finished): UserError {
  if (result.code === 'ENOENT') return new MissingProgramError(program);
  // A program that has started has an exit code or a signal.
  if (result.exitCode === undefined && result.signal === undefined) {
    const hint = 'check its mode, and whether its file system is mounted with noexec';
    const details = { cause: result, ...(result.code === 'EACCES' && { hint }) };
    return new UserError(
      `${program} cannot be run: ${result.code ?? result.shortMessage}`,
      details,
    );
  }
  const end =
    result.exitCode === undefined ? `was killed by ${result.signal}` : `exit ${result.exitCode}`;
  const output = result.stderr.trimEnd().split('\n').slice(-quotedLines).join('\n');
  return new UserError(`${program}: ${end}${output === '' ? '' : `: ${output}`}`, {
    cause: result,
  });
}

/** The promise's value, or null if it has not settled after this many milliseconds, or at the signal. */
export async function within<T>(
  ms: number,
  promise: PromiseLike<T>,
  signal?: AbortSignal,
): Promise<T | null> {
  const { promise: timeout, resolve } = Promise.withResolvers<null>();
  const timer = setTimeout(() => resolve(null), ms);
  const listener = signal && addAbortListener(signal, () => resolve(null));
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    clearTimeout(timer);
    listener?.[Symbol.dispose]();
  }
}

/** @throws UserError if the user is not root. */
export function requireRoot(command: string): void {
  if (process.getuid?.() === 0) return;
  throw new UserError(`${command} has to be run as root`, { hint: `sudo ${command}` });
}
