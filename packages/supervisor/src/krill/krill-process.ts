import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { krillStopMs, openCallsMs } from '../policy.ts';

/** Krill's exit code after a failed write (docs/adr/0031). */
export const failedWriteCode = 74;

interface KrillExit {
  /** The exit code; null after a signal, or if Krill did not start. */
  readonly code: number | null;
  /** How it exited, for the log. */
  readonly how: string;
}

export interface KrillProcess {
  /** 0 if it could not be started. */
  readonly pid: number;
  /** Never rejects. A process that hangs in the volume exits once the volume answers. */
  readonly ended: Promise<KrillExit>;
  /** Sends SIGTERM, and SIGKILL if that is not enough. */
  stop(): void;
  /** Sends SIGKILL at once. */
  kill(): void;
  /** Stops all threads until `thaw`. */
  freeze(): void;
  thaw(): void;
}

/** If this process dies, the kernel kills Krill. Krill's children can gain no privileges. */
const setprivOptions = ['--pdeathsig', 'KILL', '--no-new-privs', '--'];

interface StartOptions {
  /** Further variables. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Gets each line of Krill's log. Without it, Krill writes to this process's standard error. */
  readonly onLine?: (line: string) => void;
}

export function startKrill(
  configuration: string,
  { environment, onLine }: StartOptions = {},
): KrillProcess {
  const child = spawn('setpriv', [...setprivOptions, 'krill', '-c', configuration], {
    cwd: '/',
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'inherit', onLine ? 'pipe' : 'inherit'],
  });
  if (child.stderr && onLine) createInterface(child.stderr).on('line', onLine);
  const ended = exitOf(child);
  return {
    pid: child.pid ?? 0,
    ended,
    kill: () => void child.kill('SIGKILL'),
    freeze: () => void child.kill('SIGSTOP'),
    thaw: () => void child.kill('SIGCONT'),
    stop: () => {
      child.kill('SIGTERM');
      const killTimer = setTimeout(() => child.kill('SIGKILL'), krillStopMs - openCallsMs);
      void ended.then(() => clearTimeout(killTimer));
    },
  };
}

const exitOf = (child: ChildProcess): Promise<KrillExit> =>
  new Promise((resolve) => {
    child.once('error', ({ message }) => resolve({ code: null, how: message }));
    child.once('exit', (code, signal) =>
      resolve({ code, how: signal === null ? `exit code ${code}` : signal }),
    );
  });

/**
 * The output of krillc, which uses the same socket.
 * @param signal if aborted, krillc is killed
 * @throws Error with krillc's message if it fails
 */
export async function krillc(argv: readonly string[], signal: AbortSignal): Promise<string> {
  const child = spawn('krillc', argv, {
    cwd: '/',
    stdio: ['ignore', 'pipe', 'pipe'],
    signal,
    killSignal: 'SIGKILL',
  });
  const [output, errorText, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  if (code === 0) return output;
  throw new Error(`krillc ${argv.join(' ')}: ${errorText.trim() || `exit code ${code}`}`);
}
