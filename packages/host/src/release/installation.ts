import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { field, type Installation, loadRecord, paths, recordOf } from '@krillmanager/core';
import { hostFiles } from '../files/host-files.ts';
import { orWhenMissing } from '../files/read-text.ts';

/** Where the Debian package has its release. */
const packageDirectory = '/usr/lib/krillmanager';

const packageSchema = recordOf(() => ({ release: field.text }));

/** How this release was installed here, and which one was installed before it. */
export async function installationOf(
  release: string,
  releases: string = paths.releases,
  debRoot: string = packageDirectory,
): Promise<Installation> {
  const others = (await orWhenMissing([], readdir(releases, { withFileTypes: true })))
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== release)
    .map(({ name }) => name);
  const times = new Map<string, number>();
  for (const name of others) {
    // A release of krillsync alone has no images.
    const images = await orWhenMissing(null, stat(join(releases, name, 'images.json')));
    const directory = images && (await orWhenMissing(null, stat(join(releases, name))));
    if (directory !== null) times.set(name, directory.mtimeMs);
  }
  const [previous = null] = [...times].toSorted((a, b) => b[1] - a[1]).map(([name]) => name);
  const deb = await loadRecord(hostFiles(), join(debRoot, 'release.json'), packageSchema);
  return { by: deb?.release === release ? 'package' : 'archive', previous };
}
