import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { mebibyte } from '@krillmanager/core';
import { filesBelow } from '@krillmanager/host';
import { z } from 'zod';
import { checkKeys } from './keys/keys-in-use.ts';
import { isState, layout } from './layout.ts';
import { readWithoutObjects } from './repository.ts';
import { parseStored } from './stored-json.ts';

/**
 * Reads data of this release's Krill. Every file has to parse. `checkKeys` explains the result.
 * @param data a copy on a local disk. Its many small files are read without the thread pool
 * @throws UserError that names the file
 */
export async function checkData(data: string, hasHsm: boolean) {
  for (const file of await filesBelow(data)) {
    // `readRepository` parses the repository, which may be too large for one string.
    const isRead = isState(file) && file.endsWith('.json') && !file.startsWith(layout.repository);
    if (isRead) parseStored(readFileSync(join(data, file), 'utf8'), z.unknown(), file);
  }
  return checkKeys(data, hasHsm);
}

/** Only the objects of a repository make a file larger. */
const largeFileBytes = 64 * mebibyte;

/** Whether Krill can parse this file. @throws Error if it cannot be read */
export async function isIntactJson(file: string): Promise<boolean> {
  const isLarge = (await stat(file)).size > largeFileBytes;
  const content = isLarge ? await readWithoutObjects(file) : await readFile(file);
  try {
    JSON.parse(content.toString());
    return typeof content === 'string' || isUtf8(content);
  } catch {
    return false;
  }
}
