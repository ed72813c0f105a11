/** Reads the text of `list-brick.ts`. An entry without a GFID does not belong to the volume, and is left out. */
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type { Listing, RecordSchema } from '@krillmanager/core';
import { parseLine } from '../volume/volume-child.ts';
import { stampsFileOf, uuidOf } from './brick-layout.ts';
import type { BrickTree, Entry } from './brick-tree.ts';
import { firstGeneration, generationFileOf, generationSchema } from './generation.ts';
import { getfattrParser, isGfid } from './parse-getfattr.ts';
import { noRepairRecord, repairRecordFileOf, repairRecordSchema } from './repair-record.ts';
import { stampsSchema } from './stamps.ts';

const incomplete = (): Error => new Error('the list of its files is not complete');

/** @param onLine gets the rest of each line that begins with one of the lister's words */
async function readLines(text: Readable, onLine?: (word: string, rest: string) => void) {
  const [gfids, hashes] = [new Map<string, string>(), new Map<string, string>()];
  const marks = new Map<string, Entry['marks']>();
  const parseAttribute = getfattrParser();
  let line = '';
  for await (line of createInterface({ input: text })) {
    const attribute = parseAttribute(line);
    if (attribute === null) {
      const [, word = '', rest = ''] = /^(\w+) *(.*)$/s.exec(line) ?? [];
      if (word.length === 64) hashes.set(rest.slice('./'.length), word);
      else if (word !== '') onLine?.(word, rest);
    } else if (isGfid(attribute)) gfids.set(attribute.path, attribute.hex);
    else if (/[^0]/.test(attribute.hex)) {
      const key = attribute.name.replace('trusted.afr.', '');
      marks.set(attribute.path, { ...marks.get(attribute.path), [key]: attribute.hex });
    }
  }
  if (line !== 'end') throw incomplete();
  return { gfids, hashes, marks };
}

/** For a listing of `files`. @throws Error if the text ends early */
export async function parseFiles(text: Readable): Promise<Listing> {
  const { gfids: versions, hashes } = await readLines(text);
  for (const [path, hash] of hashes)
    if (versions.has(path)) versions.set(path, `${versions.get(path)} ${hash}`);
  return versions;
}

const ticksPerSecond = 100;

/** For a listing of the `tree`, or of its `directories`. @throws Error if the text ends early */
export async function parseTree(text: Readable): Promise<BrickTree> {
  const lines = new Map<string, string[]>();
  const { gfids, hashes, marks } = await readLines(text, (word, rest) =>
    lines.getOrInsertComputed(word, () => []).push(rest),
  );
  const entries = new Map<string, Entry>();
  for (const line of lines.get('entry') ?? []) {
    const [, type, rights = '', size, modified, path = ''] =
      /^(\w) ([\d:]+) (\d+) (-?[\d.]+) (?:\.\/)?(.+)$/s.exec(line) ?? [];
    const [gfid, hash] = [gfids.get(path), hashes.get(path)];
    if (gfid !== undefined)
      entries.set(path, {
        gfid: uuidOf(gfid),
        isDirectory: type === 'd',
        rights,
        size: type === 'd' ? 0 : Number(size),
        modifiedMs: 1000 * Number(modified),
        marks: marks.get(path) ?? {},
        ...(hash !== undefined && { hash }),
      });
  }
  const [, now, uptime, startTicks] =
    /^(\d+) ([\d.]+) (\d+)$/.exec(lines.get('server')?.[0] ?? '') ?? [];
  if (now === undefined || !entries.has('.')) throw incomplete();
  const uptimeMs = 1000 * (Number(uptime) - Number(startTicks) / ticksPerSecond);
  const stored = <T>(file: string, schema: RecordSchema<T>): T | null => {
    const line = lines.get('stored')?.find((each) => each.startsWith(`${file} `));
    return schema.parse(parseLine(line?.slice(file.length) ?? ''));
  };
  return {
    entries,
    changedPaths: new Set(lines.get('changed')),
    isComplete: lines.has('complete'),
    uptimeMs,
    bootMs: 1000 * Number(now) - uptimeMs,
    stamps: stored(stampsFileOf('.'), stampsSchema) ?? {},
    record: stored(repairRecordFileOf('.'), repairRecordSchema) ?? noRepairRecord,
    generation: stored(generationFileOf('.'), generationSchema) ?? firstGeneration,
  };
}
