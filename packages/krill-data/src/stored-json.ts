import { UserError } from '@krillmanager/core';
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
export function parseStored<T>(text: string, schema: ZodType<T>, file: string): T {
  let value: unknown;
  try {
    value = JSON.parse(text, /\d{16}/.test(text) ? keepLargeNumber : undefined);
  } catch {
    throw new UnknownData(file, 'it is no JSON');
  }
  const [issue] = schema.safeParse(value).error?.issues ?? [];
  if (issue === undefined) return value as T;
  throw new UnknownData(file, `${issue.path.join('.') || 'its content'} is missing or unknown`);
}

/** With Krill's own indentation. */
export const storedText = (value: unknown): string => JSON.stringify(value, null, 2);
