import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { printable } from '@krillmanager/core';
import { below, directoryItself } from './confined-files.ts';

/** A container can write anything there. Links are not followed, and a pipe does not block. */
const safeOpenFlags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/** The first bytes of a file that a container wrote. */
export async function readHead(path: string, bytes: number) {
  // krillsync could also replace `state` or `rrdp` by a link.
  await using directory = await open(dirname(path), directoryItself);
  const throughDirectory = below(directory, basename(path));
  await using file = await open(throughDirectory, safeOpenFlags).catch((error: Error) => {
    throw Object.assign(error, { message: error.message.replace(throughDirectory, path) });
  });
  const stats = await file.stat();
  if (!stats.isFile()) throw new Error(`${path} is no file`);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(bytes), 0, bytes, 0);
  return { text: buffer.toString('utf8', 0, bytesRead), isWhole: stats.size <= bytes };
}

/** For krillsync's reports. Those of Krill's supervisor are smaller. */
const defaultMaxBytes = 64 * 1024;

/**
 * A small JSON object that a container wrote, without control characters in its texts.
 * It has no keys if the file is not valid.
 */
export async function readReport(
  path: string,
  largestBytes = defaultMaxBytes,
): Promise<Readonly<Record<string, unknown>>> {
  try {
    const { text, isWhole } = await readHead(path, largestBytes);
    return isWhole ? Object(JSON.parse(text, toPrintable)) : {};
  } catch {
    return {};
  }
}

const toPrintable = (_key: string, value: unknown): unknown =>
  typeof value === 'string' ? printable(value) : value;
