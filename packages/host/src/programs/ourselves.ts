import { isSea } from 'node:sea';

/** The command that runs this program again, as one executable or from its sources. */
export function ourselves(...argv: readonly string[]): readonly [string, ...string[]] {
  const script = process.argv[1];
  return isSea() || script === undefined
    ? [process.execPath, ...argv]
    : [process.execPath, script, ...argv];
}
