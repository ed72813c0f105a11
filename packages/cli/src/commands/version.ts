import { dirname } from 'node:path';
import type { Context } from '../run/context.ts';

/** The first line is e.g. "v1.0.0 [Krill: v0.16.1]", the format of the original Krill Manager. */
export async function versionCommand({ machine, print }: Context): Promise<number> {
  // This executable may be unpacked, but not installed yet.
  const own = await machine.release(dirname(process.execPath)).catch(() => machine.release());
  const { version, release, krillVersion, krillPatches } = own;
  const patches = `Krill has these patches: ${krillPatches.join(', ')}\n`;
  const text = `v${version} [Krill: v${krillVersion}]\n${krillPatches.length > 0 ? patches : ''}`;
  print({ version, release, krill: krillVersion, krillPatches }, text);
  return 0;
}
