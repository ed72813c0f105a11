import { dirname } from 'node:path';
import { exitCodes, whichKrillPage } from '@krillmanager/core';
import type { Context } from '../run/context.ts';

/** The first line is e.g. "v1.0.0 [Krill: v0.16.1]", the format of the original Krill Manager. */
export async function versionCommand({ machine, print }: Context): Promise<number> {
  // This executable may be unpacked, but not installed yet.
  const own = await machine.release(dirname(process.execPath)).catch(() => machine.release());
  const { version, release, krillVersion, krillPatches, krillBuild, packages, refreshed } = own;
  const { node, openssl } = process.versions;
  const lines = [
    `v${version} [Krill: v${krillVersion}]`,
    krillPatches.length > 0
      ? `Krill has these patches: ${krillPatches.join(', ')}`
      : `Krill has none of our patches (build ${krillBuild ?? krillVersion}): see ${whichKrillPage}`,
    `Node.js ${node}, with OpenSSL ${openssl}`,
    `In the images${refreshed ? `, as of ${refreshed.slice(0, 10)}` : ''}:`,
    ...Object.entries(packages).map(([name, each]) => `  ${name} ${each}`),
  ];
  const krill = { krill: krillVersion, krillPatches, krillBuild };
  print({ version, release, ...krill, node, packages, refreshed }, `${lines.join('\n')}\n`);
  return exitCodes.ok;
}
