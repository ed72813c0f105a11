import { closeSync, constants, openSync } from 'node:fs';

/** Refuses a symbolic link, and does not wait for the writer of a named pipe. */
export const noLinkNoWait = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/** Opens a file for the time of a call. */
export function withFile<T>(path: string, flags: string | number, use: (fd: number) => T): T {
  const fd = openSync(path, flags, 0o644);
  try {
    return use(fd);
  } finally {
    closeSync(fd);
  }
}
