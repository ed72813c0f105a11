/** An extended attribute, as `getfattr --encoding=hex` prints it. */
interface Attribute {
  /** getfattr's escapes stay, such as `\012` for a line break. */
  readonly path: string;
  readonly name: string;
  readonly hex: string;
}

/** @returns a function that takes the lines in order, and gives null for those without an attribute */
export function getfattrParser(): (line: string) => Attribute | null {
  let path = '';
  return (line) => {
    // From version 2.6 on, getfattr keeps the "./".
    path = /^# file: (?:\.\/)?(.+)$/s.exec(line)?.[1] ?? path;
    const [, name, hex = ''] = /^([^\s=]+)=0x([\da-f]*)$/.exec(line) ?? [];
    return name === undefined ? null : { path, name, hex };
  };
}

export function parseGetfattr(output: string): readonly Attribute[] {
  const parseLine = getfattrParser();
  return output.split('\n').flatMap((line) => parseLine(line) ?? []);
}

/** The command that prints the attributes whose names match, for the paths that follow it. */
export const dumpArgv = (match: string) =>
  ['getfattr', '--absolute-names', '--dump', '--encoding=hex', `--match=${match}`] as const;

export const isGfid = ({ name, hex }: Attribute): boolean =>
  name === 'trusted.gfid' && hex.length === 32;
