import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { minuteMs } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';
import { uuidOf } from './brick-layout.ts';
import { getfattrParser, isGfid, parseGetfattr } from './parse-getfattr.ts';

/** GlusterFS's ids of a directory of a brick and of all below it, by their paths in the brick. */
export async function readGfids(
  brick: string,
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
  const reader = spawn('getfattr', argv, { cwd: brick, stdio: ['ignore', 'pipe', 'ignore'] });
  const gfids = new Map<string, string>();
  const read = async (): Promise<void> => {
    const parseLine = getfattrParser();
    for await (const line of createInterface({ input: reader.stdout })) {
      const attribute = parseLine(line);
      if (attribute && isGfid(attribute)) gfids.set(attribute.path, uuidOf(attribute.hex));
    }
  };
  const [[code]] = await Promise.all([once(reader, 'close'), read()]);
  if (code !== 0 || !gfids.has(directory)) throw new Error('the ids of the files cannot be read');
  // getfattr escapes some characters. Such a file would be taken for one without an id.
  const escapedPath = [...gfids.keys()].find((path) => path.includes('\\'));
  if (escapedPath !== undefined) throw new Error(`${escapedPath} has an unusual name`);
  return gfids;
}

/** The same for a whole brick that is in use. An entry that vanishes meanwhile is left out. */
export async function listGfids(brick: string): Promise<ReadonlyMap<string, string>> {
  const script = `cd "$1" && find . -path './.glusterfs*' -prune -o -print0 |
    xargs -0 getfattr -h -d -e hex -m '^trusted\\.gfid$' --`;
  const options = { accept: [123], timeoutMs: 10 * minuteMs };
  const { stdout } = await runCommand(['sh', '-c', script, 'sh', brick], options);
  const attributes = parseGetfattr(stdout).filter(isGfid);
  return new Map(attributes.map(({ path, hex }) => [path, uuidOf(hex)]));
}
