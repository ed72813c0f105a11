import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { dayMs } from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import { layout } from './layout.ts';
import { parseCaManifests } from './manifests.ts';

/** The handles of all CAs. */
export const listCas = (data: string): Promise<readonly string[]> => listEntities(data, layout.cas);

/** The names of the directories in one of Krill's stores. */
export async function listEntities(data: string, store: string): Promise<readonly string[]> {
  const entries = await orWhenMissing([], readdir(join(data, store), { withFileTypes: true }));
  // Skip commands that are not saved yet, and the entries `version` and `.locks` of earlier Krills.
  return entries
    .filter((each) => each.isDirectory() && each.name[0] !== '.')
    .map(({ name }) => name);
}

/**
 * For data without a CA: whether its CAs were deleted on purpose. `krillc delete` removes a CA's objects, but leaves
 * the keys, signers and properties. Data that is lost, or copied in part, looks different.
 */
export async function hasDeletedAllCas(data: string): Promise<boolean> {
  const [hasObjects, ...hasOtherStores] = await Promise.all(
    [layout.caObjects, layout.keys, layout.signers, layout.properties].map(
      async (name) =>
        (await orWhenMissing([], readdir(join(data, name)))).filter(isStoredEntry).length > 0,
    ),
  );
  return !hasObjects && hasOtherStores.every(Boolean);
}

const isStoredEntry = (name: string): boolean => name !== 'version' && name[0] !== '.';

/** The CAs that have objects, but no directory. Krill never renews or withdraws these objects. */
export async function findLostCas(data: string, nowMs: number): Promise<readonly string[]> {
  // Krill creates a CA's directory before its objects, and deletes it after them. So list the objects, then the
  // CAs, then read the objects again: a CA that is being created or deleted is not reported.
  const files = await orWhenMissing([], readdir(join(data, layout.caObjects)));
  const cas = new Set(await listCas(data));
  const lostCas: string[] = [];
  for (const ca of files.flatMap((file) => /^(.+)\.json$/.exec(file)?.[1] ?? [])) {
    if (cas.has(ca)) continue;
    const file = join(layout.caObjects, `${ca}.json`);
    const text = await orWhenMissing(null, readText(join(data, file)));
    if (text !== null && !isLeftByOldKrill(text, file, nowMs)) lostCas.push(ca);
  }
  return lostCas;
}

/** Before 0.14, Krill kept the objects file of a deleted CA. Only the patched Krill writes `ca_version`. */
const isLeftByOldKrill = (text: string, file: string, nowMs: number): boolean =>
  !text.includes('"ca_version"') &&
  parseCaManifests(text, file).revisions.every(
    ({ next_update }) => Date.parse(next_update) < nowMs - 30 * dayMs,
  );

/** Those of the CAs whose deletion Krill has begun and not finished (docs/adr/0031). */
export async function findHalfDeleted(
  data: string,
  cas: readonly string[],
): Promise<readonly string[]> {
  const halfDeletedCas: string[] = [];
  for (const ca of cas) {
    if (await orWhenMissing(null, stat(join(data, layout.cas, ca, 'deleting.json'))))
      halfDeletedCas.push(ca);
  }
  return halfDeletedCas;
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

/** Whether Krill has a trust anchor of its own. That publishes under the name "ta". */
export const hasTrustAnchor = async (data: string): Promise<boolean> =>
  (await orWhenMissing(null, stat(join(data, layout.anchorProxy, 'ta')))) !== null;
