import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';
import { layout } from './layout.ts';

/** The handles of all CAs. */
export async function listCas(data: string): Promise<readonly string[]> {
  const entries = await orWhenMissing([], readdir(join(data, layout.cas), { withFileTypes: true }));
  // Beside them are commands that are not saved yet, and `version` and `.locks` of earlier Krills.
  return entries
    .filter((each) => each.isDirectory() && each.name[0] !== '.')
    .map(({ name }) => name);
}

/** Krill names the file of a single ROA by its prefix and AS, in hexadecimal. */
export function describeObject(uri: string): string {
  const [, directory, name = ''] = /^(.+\/)([\da-f]+)\.roa$/.exec(uri) ?? [];
  const roa = Buffer.from(name, 'hex').toString('latin1');
  return /^[\da-f.:/-]+ => \d+$/.test(roa) ? `ROA ${roa} in ${directory}` : uri;
}

/** A test bed has a CA of that name, and the key of its own trust anchor. */
export const isTestBed = async (data: string): Promise<boolean> =>
  (await listCas(data)).includes('testbed') && existsSync(join(data, layout.anchorSigner));
