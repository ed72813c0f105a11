import { closeSync, openSync, readSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { UserError } from '@krillmanager/core';
import { readText } from '@krillmanager/host';
import type { ZodType } from 'zod';

/** The data has a form that this release does not know, or it is damaged. */
export class UnknownData extends UserError {
  constructor(file: string, why: string) {
    super(`${file} is not as Krill 0.16 writes it: ${why}`, {
      hint: 'nothing was changed; take another backup',
    });
  }
}

const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };

/** Krill has numbers of 64 bits. They must be written back as they were read. */
function keepLargeNumber(_key: string, value: unknown, found?: { source?: string }): unknown {
  const isLarge = typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return isLarge && found?.source !== undefined ? rawJSON(found.source) : value;
}

/**
 * Parses a file of Krill. The result has all its fields, also those that the schema does not name.
 * @param file names it in an error
 * @throws UnknownData
 */
export const parseStored = <T>(text: string, schema: ZodType<T>, file: string): T =>
  parse(text, schema, file, /\d{16}/.test(text) ? keepLargeNumber : undefined).whole;

/** Reads and parses a file below Krill's data directory. @throws UnknownData */
export const readStoredFile = async <T>(
  data: string,
  file: string,
  schema: ZodType<T>,
): Promise<T> => parseStored(await readText(join(data, file)), schema, file);

/** Like `readStoredFile`, for a file that is not written back. It rounds large numbers, and is many times quicker. */
export const viewStoredFile = async <T>(
  data: string,
  file: string,
  schema: ZodType<T>,
): Promise<T> => parse(await readText(join(data, file)), schema, file).whole;

/** The commands of a CA or another entity, in their order. */
export const listCommands = async (data: string, directory: string) =>
  (await readdir(join(data, directory)))
    .flatMap((name) => /^command-(\d+)\.json$/.exec(name)?.[1] ?? [])
    .map((number) => ({ number: Number(number), file: commandPath(directory, number) }))
    .toSorted((a, b) => a.number - b.number);

export const commandPath = (directory: string, number: number | string): string =>
  `${directory}/command-${number}.json`;

const head = Buffer.alloc(4000);

/**
 * The beginning of a command. It has the actor, the time, and usually all details. The read is synchronous,
 * because with thousands of small reads, the thread pool costs more than the reads themselves.
 */
export function readCommandHead(path: string): string {
  const fd = openSync(path, 'r');
  try {
    return head.toString('utf8', 0, readSync(fd, head, 0, head.length, 0));
  } finally {
    try {
      closeSync(fd);
    } catch {
      // On GlusterFS, close may fail after all was read.
    }
  }
}

/** As `parseStored`, for a file that is only read: quicker, and with only the fields of the schema. */
export const readStored = <T>(text: string, schema: ZodType<T>, file: string): T =>
  parse(text, schema, file).named;

function parse<T>(
  text: string,
  schema: ZodType<T>,
  file: string,
  reviver?: typeof keepLargeNumber,
) {
  let value: unknown;
  try {
    value = JSON.parse(text, reviver);
  } catch {
    throw new UnknownData(file, 'it is no JSON');
  }
  const result = schema.safeParse(value);
  if (result.success) return { whole: value as T, named: result.data };
  const path = result.error.issues[0]?.path.join('.');
  throw new UnknownData(file, `${path || 'its content'} is missing or unknown`);
}
