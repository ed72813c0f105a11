import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '@krillmanager/core';
import { filesBelow, orWhenMissing, readText } from '@krillmanager/host';
import { z } from 'zod';
import { listCas } from './cas.ts';
import { isState, layout } from './layout.ts';
import { readCaConfiguration, readCertifiedKeys } from './read-ca.ts';
import { readRepositoryKey } from './repository.ts';
import { parseStored } from './stored-json.ts';

/**
 * Reads data of this release's Krill: every file parses, and each CA has its keys. Without a CA, the
 * repository has its key.
 * @param data a copy on a local disk. Its many small files are read without the thread pool
 * @param hasHsm keys may be in an HSM, where nothing sees them
 * @returns the CAs whose keys are not among the files, if they may be in an HSM
 * @throws UserError that names the file or the key
 */
export async function checkData(data: string, hasHsm: boolean): Promise<readonly string[]> {
  for (const file of await filesBelow(data)) {
    // `readRepository` parses the repository, which may be too large for one string.
    const isRead = isState(file) && file.endsWith('.json') && !file.startsWith(layout.repository);
    if (isRead) parseStored(readFileSync(join(data, file), 'utf8'), z.unknown(), file);
  }
  const untried: string[] = [];
  const cas = await listCas(data);
  if (cas.length === 0 && !hasHsm) {
    const lost = await findLostKey(data, [(await readRepositoryKey(data)) ?? '']);
    if (lost !== undefined) throw noKeys('the publication server', lost);
  }
  for (const ca of cas) {
    const lost = await findLostKey(data, await keysOfCa(data, ca));
    if (lost === undefined) continue;
    if (!hasHsm) throw noKeys(`CA ${ca}`, lost);
    untried.push(ca);
  }
  return untried;
}

async function keysOfCa(data: string, ca: string): Promise<readonly string[]> {
  const { identityKey } = await readCaConfiguration(data, ca);
  return [...(await readCertifiedKeys(data, ca)).map(({ id }) => id), identityKey];
}

async function findLostKey(data: string, ids: readonly string[]): Promise<string | undefined> {
  for (const id of ids) {
    if (id === '') continue;
    const file = join(layout.keys, id);
    const text = await orWhenMissing('', readText(join(data, file)));
    if (text === '') return file;
    parseStored(text, z.unknown(), file);
  }
  return undefined;
}

const noKeys = (owner: string, file: string): UserError =>
  new UserError(`the keys of ${owner} are missing, such as ${file}`, {
    hint: 'nothing was changed; take data that has its keys. Keys in an HSM need its signer in krill.settings, or in the krill.conf that you migrate',
  });
