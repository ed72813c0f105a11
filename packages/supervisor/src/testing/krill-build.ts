import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const cargoTool = join(import.meta.dirname, '../../../../scripts/cargo-tool');
/** KRILL_PROGRAMS is the earlier name, for a directory. */
const chosen = process.env['KRILLMANAGER_KRILL'] ?? process.env['KRILL_PROGRAMS'] ?? 'patched';

/** The directory of a Krill's programs, and the variable that its image would have. */
export function krillBuild(which: string = chosen) {
  const env = { ...process.env, KRILLMANAGER_KRILL: which };
  const ask = (...argv: readonly string[]): string =>
    execFileSync(cargoTool, [...argv, 'krill'], { encoding: 'utf8', env }).trim();
  return { programs: ask(), environment: { KRILLMANAGER_KRILL_PATCHES: ask('--patches') } };
}
