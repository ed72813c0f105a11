import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing, readText } from '@krillmanager/host';
import { layout } from './layout.ts';

/**
 * The version of the Krill that wrote the data; null if it is not recorded. Krill before 0.14 wrote
 * it beside its CAs, and later versions write a record of their own.
 */
export async function readKrillVersion(data: string): Promise<string | null> {
  const records = join(data, layout.properties);
  const names = await orWhenMissing([], readdir(records));
  const files = [
    ...names.map((name) => join(records, name)),
    ...['cas', 'pubd'].map((name) => join(data, name, 'version')),
  ];
  const found = await Promise.all(files.map((file) => orWhenMissing('', readText(file))));
  const versions = found.flatMap((text) => text.match(recordedVersion) ?? []);
  return versions.map(inNumbers).toSorted(byVersion).at(-1) ?? null;
}

/** Later versions whose source was compared with that of an earlier one, and which store the same. */
const sameFormat: ReadonlyMap<string | null, string> = new Map([['0.16.2', '0.16.1']]);

/**
 * Records `readerVersion` in a copy of the data, if the Krill that wrote it stores the same. Krill refuses any later version.
 * @returns the version of the copy
 */
export async function lowerKrillVersion(
  { data, krillVersion }: { readonly data: string; readonly krillVersion: string | null },
  readerVersion: string,
): Promise<string | null> {
  if (sameFormat.get(krillVersion) !== readerVersion) return krillVersion;
  const records = join(data, layout.properties);
  for (const name of await readdir(records)) {
    const text = await readText(join(records, name));
    await writeFile(
      join(records, name),
      text.replaceAll(`"${krillVersion}"`, `"${readerVersion}"`),
    );
  }
  return readerVersion;
}

/** Versions such as 0.16.1. As in Krill, 0.17.0-dev comes before 0.17.0-rc1, and that before 0.17.0. */
export const byVersion = (one: string, other: string): number =>
  sortable(one).localeCompare(sortable(other), 'en', { numeric: true });

const sortable = (version: string): string => (version.includes('-') ? version : `${version}-z`);

/** Krill 0.9.0 and earlier wrote V0_9_0, or V0_8. */
const inNumbers = (version: string): string =>
  version.replace(
    /^V(\d+)_(\d+)(?:_(\d+))?.*$/,
    (_, major, minor, patch = '0') => `${major}.${minor}.${patch}`,
  );

const recordedVersion = /(?<=^"|"krill_version":\s*")[^"]+/g;
