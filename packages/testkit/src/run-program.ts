import { spawn } from 'node:child_process';

export type Finished = {
  /** The exit code. Null if a signal ended the program. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
};

export type RunOptions = {
  readonly env: NodeJS.ProcessEnv;
  /** The program is killed after this time. The result then contains SIGKILL. */
  readonly timeoutMs: number;
  readonly stdin?: string | Uint8Array;
  /** Asks the program to end. */
  readonly stop?: AbortSignal;
};

/** Runs a program to its end. Rejects only if it cannot be started. */
export function runProgram(
  file: string,
  argv: readonly string[],
  { env, timeoutMs, stdin, stop }: RunOptions,
): Promise<Finished> {
  return new Promise((resolve, reject) => {
    const child = spawn(file, argv, { env, timeout: timeoutMs, killSignal: 'SIGKILL' });
    const stdout: Buffer[] = [];
    const stderr: Buffer[] = [];
    child.stdout.on('data', (chunk: Buffer) => stdout.push(chunk));
    child.stderr.on('data', (chunk: Buffer) => stderr.push(chunk));
    stop?.addEventListener('abort', () => child.kill(), { once: true });
    child.on('error', reject);
    child.on('close', (code, signal) =>
      resolve({ code, signal, stdout: text(stdout), stderr: text(stderr) }),
    );
    // A program may end without reading all of its input.
    child.stdin.on('error', () => undefined);
    child.stdin.end(stdin);
  });
}

const text = (chunks: readonly Buffer[]): string => Buffer.concat(chunks).toString('utf8');
