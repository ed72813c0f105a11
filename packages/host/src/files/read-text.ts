import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { constants as system } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';

/** GlusterFS caches names and attributes for a second, so the attempts last slightly longer. */
const attempts = 12;
const retryDelayMs = 100;

/**
 * Like readFile, but ignores an error on close. On GlusterFS, close fails with ENOENT if another host
 * replaced the file while a brick was down. This lasts until the file is healed. By then, all was read,
 * and the caller must not take the error for a missing file. If another host replaces the file during
 * the read, it is opened again.
 */
export const readText = (path: string): Promise<string> =>
  repeatWhileStale(() => readOnce(path, constants.O_RDONLY));

/** Repeats an access to the volume until GlusterFS has looked its names up again. */
export async function repeatWhileStale<T>(access: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await access();
    } catch (error) {
      if (attempt === attempts || !isStale(error)) throw error;
      await pause(retryDelayMs);
    }
  }
}

/** One attempt of {@link readText}. */
export async function readOnce(path: string, flags: number): Promise<string> {
  const file = await open(path, flags);
  try {
    return await file.readFile('utf8');
  } finally {
    await file.close().catch(() => undefined);
  }
}

/** The code of a failed system call, e.g. "ENOENT"; null for any other error. */
export function errorCode(error: unknown): string | null {
  if (typeof error !== 'object' || error === null || !('code' in error)) return null;
  return typeof error.code === 'string' ? error.code : null;
}

/** The value, or the substitute if there is no such file or directory. */
export async function orWhenMissing<T>(substitute: T, value: Promise<T>): Promise<T> {
  try {
    return await value;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return substitute;
    throw error;
  }
}

/**
 * Whether another host has replaced the file by rename. Opening it again gives the new file. Node
 * has no name for ESTALE ("Unknown system error -116"). If GlusterFS opens the file late, reading
 * it fails with ENOENT.
 */
function isStale(error: unknown): boolean {
  if (typeof error !== 'object' || error === null) return false;
  const { errno, code, syscall } = error as NodeJS.ErrnoException;
  return errno === -system.errno.ESTALE || (code === 'ENOENT' && syscall === 'read');
}
