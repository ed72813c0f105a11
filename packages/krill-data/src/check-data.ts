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
 * Checks that each state file parses as JSON, and that the private keys in use are intact.
 * @param data a copy on a local disk, in the format of this release's Krill. It is read without the thread pool
 * @returns the keys in use that lack an intact file, and those that are in an HSM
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

/** Only a repository's file is larger. Its objects are left out, because they may not fit into one string. */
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
