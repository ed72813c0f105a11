import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { paths, UserError, type VolumeFiles } from '@krillmanager/core';
import { type Argv, ourselves, within } from '@krillmanager/host';

/** This server's mount, and the command of the child that accesses it. */
export const ownVolume: { readonly root: string; readonly child: Argv } = {
  root: paths.volume,
  child: ourselves('volume-child'),
};

/**
 * One line of JSON to the child. The first argument is a path below the volume's root. The child holds
 * a lock until it exits. If the lock is requested again, the child releases it and takes it again. The
 * reply is null if the child has the lock. `lookUp` replies with the code of its error, or null.
 */
export interface VolumeRequest {
  readonly op: keyof VolumeFiles | 'lock' | 'lookUp';
  readonly args: readonly [path: string, ...unknown[]];
}

/** One line of JSON from the child: one after its start, then one for each request, in order. */
export type VolumeReply = { readonly value?: unknown } | { readonly failed: string };

/** Null if the writer was killed before the end of the line. readline returns such a line too. */
export function parseLine<T>(line: string): T | null {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}

/** How long the child may take to start on a very busy machine. The start does not depend on the volume. */
const startTimeoutMs = 30_000;

export type VolumeChild = ReturnType<typeof startVolumeChild>;

/** The parent's side of the child process that accesses the volume. */
export function startVolumeChild([program, ...rest]: Argv) {
  // The child gets its own session, because an interrupt at the terminal must not kill it. The parent
  // may still need it then.
  const child = spawn(program, rest, {
    cwd: '/',
    stdio: ['pipe', 'pipe', 'inherit'],
    detached: true,
  });
  const replyReaders: ((reply: VolumeReply) => void)[] = [];
  /** Why it no longer answers. */
  let failure: VolumeReply | null = null;

  const fail = (because: string): void => {
    failure ??= { failed: because };
    for (const resolve of replyReaders.splice(0)) resolve(failure);
  };
  /** If it hangs in the kernel, it exits only when the kernel allows that. */
  const kill = (because: string): void => {
    child.kill('SIGKILL');
    fail(because);
  };
  /** The next reply that has no reader yet. */
  const nextReply = () => new Promise<VolumeReply>((resolve) => replyReaders.push(resolve));

  const startReply = nextReply();
  const ended = new Promise<void>((resolve) => {
    child.once('exit', (code, signal) => resolve(fail(`it exited (${signal ?? code})`)));
    child.once('error', (error) => resolve(fail(error.message)));
  });
  child.stdin.on('error', () => undefined);
  createInterface({ input: child.stdout }).on('line', (line) => {
    const reply = parseLine<VolumeReply>(line);
    if (reply === null) kill('it broke off in the middle of a reply');
    else replyReaders.shift()?.(reply);
  });
  // The parent may exit before the child does.
  child.unref();
  for (const stream of child.stdio) (stream as Socket | null)?.unref();

  return {
    kill,
    /** Resolves when the process has exited; never rejects. */
    ended,
    isAlive: (): boolean => failure === null,
    /**
     * The child's reply; a failure if the child exits first, and null if there is no reply in time.
     * @param timeoutMs counted from when the child accepts requests
     */
    ask: async (request: VolumeRequest, timeoutMs: number): Promise<VolumeReply | null> => {
      await within(startTimeoutMs, startReply);
      if (failure !== null) return failure;
      const reply = nextReply();
      child.stdin.write(`${JSON.stringify(request)}\n`);
      return await within(timeoutMs, reply);
    },
  };
}

export const volumeError = (root: string, { op, args }: VolumeRequest, why: string): UserError =>
  new UserError(`cannot ${op} "${args[0]}" on the volume at ${root}: ${why}`, {
    hint: 'see "krillmanager status" for the state of the volume and its servers',
  });
