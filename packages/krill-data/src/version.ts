import { readdir } from 'node:fs/promises';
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
