import { dirname } from 'node:path';
import { installedRelease } from '@krillmanager/agent';
import type { Options } from '../given-options.ts';
import { print } from '../render/write-text.ts';

/** The first line is e.g. "v1.0.0 [Krill: v0.16.1]", the format of the original Krill Manager. */
export async function versionCommand(options: Options): Promise<number> {
  const { version, release, krillVersion, krillPatches } = await ownRelease();
  const patches = `Krill has these patches: ${krillPatches.join(', ')}\n`;
  const text = `v${version} [Krill: v${krillVersion}]\n${krillPatches.length > 0 ? patches : ''}`;
  print(options.json, { version, release, krill: krillVersion, krillPatches }, text);
  return 0;
}

/** The release of this executable, which may be unpacked but not installed yet. */
const ownRelease = () =>
  installedRelease(dirname(process.execPath)).catch(() => installedRelease());
