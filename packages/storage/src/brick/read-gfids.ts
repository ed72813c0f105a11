import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { uuidOf } from './brick-layout.ts';
import { getfattrParser, isGfid } from './parse-getfattr.ts';

/** GlusterFS's ids of a directory of a brick and of all below it, by their paths in the brick. */
export async function readGfids(
  top: string,
  directory: string,
): Promise<ReadonlyMap<string, string>> {
  const argv = [
    '-R',
    '-P',
    '-h',
    '--dump',
    '--match=^trusted\\.gfid$',
    '--encoding=hex',
    directory,
  ];
  const reader = spawn('getfattr', argv, { cwd: top, stdio: ['ignore', 'pipe', 'ignore'] });
  const ids = new Map<string, string>();
  const read = async (): Promise<void> => {
    const parseLine = getfattrParser();
    for await (const line of createInterface({ input: reader.stdout })) {
      const attribute = parseLine(line);
      if (attribute && isGfid(attribute)) ids.set(attribute.path, uuidOf(attribute.hex));
    }
  };
  const [[code]] = await Promise.all([once(reader, 'close'), read()]);
  if (code !== 0 || !ids.has(directory)) throw new Error('the ids of the files cannot be read');
  // getfattr escapes some characters. Such a file would be taken for one without an id.
  const odd = [...ids.keys()].find((path) => path.includes('\\'));
  if (odd !== undefined) throw new Error(`${odd} has an unusual name`);
  return ids;
}
