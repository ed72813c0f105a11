import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { printable } from '@krillmanager/core';

/** A container can write anything there. Links are not followed, and a pipe does not block. */
const carefully = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/** The first bytes of a file that a container wrote. */
export async function readHead(path: string, bytes: number) {
  await using file = await open(path, carefully);
  const found = await file.stat();
  if (!found.isFile()) throw new Error(`${path} is no file`);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(bytes), 0, bytes, 0);
  return { text: buffer.toString('utf8', 0, bytesRead), isWhole: found.size <= bytes };
}

/** For krillsync's reports. Those of Krill's supervisor are smaller. */
const usualBytes = 64 * 1024;

/**
 * A small JSON object that a container wrote, without control characters in its texts.
 * It has no keys if the file is not valid.
 */
export async function readReport(
  path: string,
  largestBytes = usualBytes,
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
