import { createInterface } from 'node:readline';
import { minuteMs } from '@krillmanager/core';
import { runCommand, streamProgram } from '@krillmanager/host';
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
  const reader = streamProgram(['getfattr', ...argv], { cwd: brick });
  const gfids = new Map<string, string>();
  const read = async (): Promise<void> => {
    const parseLine = getfattrParser();
    for await (const line of createInterface({ input: reader.stdout })) {
      const attribute = parseLine(line);
      if (attribute && isGfid(attribute)) gfids.set(attribute.path, uuidOf(attribute.hex));
    }
  };
  const [{ failed }] = await Promise.all([reader, read()]);
  if (failed || !gfids.has(directory)) throw new Error('the ids of the files cannot be read');
  // getfattr escapes some characters. Such a file would be taken for one without an id.
  const escapedPath = [...gfids.keys()].find((path) => path.includes('\\'));
  if (escapedPath !== undefined) throw new Error(`${escapedPath} has an unusual name`);
  return gfids;
}

/** The GFIDs of chosen entries of a brick that is in use. One that is missing is left out. */
export async function listGfids(
  brick: string,
  {
    trees,
    entries = [],
  }: { readonly trees: readonly string[]; readonly entries?: readonly string[] },
): Promise<ReadonlyMap<string, string>> {
  const list = async (paths: readonly string[], depth: string) => {
    const script = `cd "$1" && find -files0-from - ${depth} -print0 |
      xargs -0r getfattr -h -d -e hex -m '^trusted\\.gfid$' --`;
    const input = [...new Set(paths)].map((path) => `./${path}\0`).join('');
    const options = { input, accept: [123], timeoutMs: 10 * minuteMs };
    return parseGetfattr((await runCommand(['sh', '-c', script, 'sh', brick], options)).stdout);
  };
  const attributes = [...(await list(entries, '-maxdepth 0')), ...(await list(trees, ''))];
  return new Map(attributes.filter(isGfid).map(({ path, hex }) => [path, uuidOf(hex)]));
}
