import { exitCodes, whichKrillPage } from '@krillmanager/core';
import type { Options } from '../given-options.ts';
import { dialogueOf } from '../run/dialogue.ts';
import type { CommandMachine } from '../run/machine.ts';
import { ownRelease } from '../run/own-release.ts';

/** The first line is e.g. "v1.0.0 [Krill: v0.16.1]", the format of the original Krill Manager. */
export async function versionCommand(
  machine: Pick<CommandMachine, 'stdout' | 'stderr' | 'release'>,
  options: Options,
): Promise<number> {
  const { print } = dialogueOf(machine, options);
  const own = await ownRelease(machine);
  const { version, release, krillVersion, krillPatches, krillBuild, packages, refreshed } = own;
  const { replacedPins } = own;
  const { node, openssl } = process.versions;
  const lines = [
    `v${version} [Krill: v${krillVersion}]`,
    krillPatches.length > 0
      ? `Krill has these patches: ${krillPatches.join(', ')}`
      : `Krill has none of our patches (build ${krillBuild}): see ${whichKrillPage}`,
    `Node.js ${node}, with OpenSSL ${openssl}`,
    `In the images, as of ${refreshed.slice(0, 10)}:`,
    ...Object.keys({ ...packages, ...replacedPins }).map((name) =>
      packageLine(name, packages[name], replacedPins[name]),
    ),
  ];
  const krill = { krill: krillVersion, krillPatches, krillBuild };
  const images = { packages, replacedPins, refreshed };
  print({ version, release, ...krill, node, ...images }, `${lines.join('\n')}\n`);
  return exitCodes.ok;
}

function packageLine(name: string, installed = 'is missing', replacedPin?: string): string {
  const reason = replacedPin ? ` (Debian no longer offered the pinned ${replacedPin})` : '';
  return `  ${name} ${installed}${reason}`;
}
