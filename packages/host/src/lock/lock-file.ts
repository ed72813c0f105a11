import { type FileHandle, mkdir, open } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { field, hourMs, parseOrNull, type RecordOf, recordOf } from '@krillmanager/core';
import { runCommand } from '../run.ts';

/** The process that holds a lock, for messages to others that want it. */
export type LockHolder = RecordOf<typeof holderSchema>;
const holderSchema = recordOf(() => ({
  host: field.text,
  pid: field.number,
  command: field.text,
  /** Milliseconds since the epoch. */
  sinceMs: field.number,
}));

export interface HeldLock {
  readonly held: true;
  release(): Promise<void>;
}

export interface RefusedLock {
  readonly held: false;
  /** Null for the moment before the holder has written its record. */
  readonly holder: LockHolder | null;
}

export type LockAttempt = HeldLock | RefusedLock;

export interface NamedLock {
  tryLock(): Promise<LockAttempt>;
}

/** Describes this process from now on. @param command the command that it runs */
export const thisHolder = (command: string): LockHolder => ({
  host: hostname(),
  pid: process.pid,
  command,
  sinceMs: Date.now(),
});

/** flock's exit code if another process holds the lock. */
const heldByAnother = 1;
/** An hour: a flock killed on a hanging volume blocks the volume's client (docs/adr/0003). */
const answerTimeoutMs = hourMs;

/**
 * A lock between processes on a local disk, or between hosts on GlusterFS. If the volume hangs, the
 * call hangs too. The kernel manages the lock, and frees it when the holder dies. The file itself
 * stays.
 * @param holder the record that other processes read
 */
export const lockFile = (path: string, holder: LockHolder): NamedLock => ({
  tryLock: async () => {
    await mkdir(dirname(path), { recursive: true, mode: 0o755 });
    const file = await open(path, 'a+', 0o644);
    try {
      return (await tryFlock(file)) ? await hold(file, holder) : await giveUp(file);
    } catch (error) {
      await file.close();
      throw error;
    }
  },
});

/**
 * Node has no flock(2). The lock belongs to the open file, which the flock program shares as its
 * standard input. So the lock stays after that program has exited.
 */
async function tryFlock({ fd }: FileHandle): Promise<boolean> {
  const argv = ['flock', '--exclusive', '--nonblock', '0'] as const;
  const options = { stdin: fd, accept: [heldByAnother], timeoutMs: answerTimeoutMs };
  return (await runCommand(argv, options)).exitCode === 0;
}

async function hold(file: FileHandle, holder: LockHolder): Promise<LockAttempt> {
  await file.truncate();
  await file.appendFile(`${JSON.stringify(holder)}\n`);
  // On the volume, other hosts must be able to read it while the file is open here.
  await file.sync();
  const release = async () => {
    // After the volume was mounted again, the old file cannot be written, but it can be closed.
    await file.truncate().finally(() => file.close());
  };
  return { held: true, release };
}

async function giveUp(file: FileHandle): Promise<LockAttempt> {
  const record = await readFromStart(file);
  await file.close();
  return { held: false, holder: parseOrNull(record, holderSchema) };
}

async function readFromStart(file: FileHandle): Promise<string> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(4096), 0, 4096, 0);
  return buffer.toString('utf8', 0, bytesRead);
}
