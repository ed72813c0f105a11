import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing, readText } from '@krillmanager/host';
import { z } from 'zod';
import { listCas } from './cas.ts';
import { layout } from './layout.ts';
import { parseStored } from './stored-json.ts';

const recentCommands = 20;
const snapshotFile = z.object({ version: z.int() });

/**
 * The commands that only `krillc history` reads, because their CA's snapshot has their effect. The
 * first one and the last ones before the snapshot are left out.
 * @returns paths below `data`
 */
export async function listOldHistory(data: string): Promise<readonly string[]> {
  const pathsByCa: string[][] = [];
  for (const ca of await listCas(data)) {
    const directory = join(layout.cas, ca);
    const numbers = (await readdir(join(data, directory))).map((name) =>
      Number(/^command-(\d+)\.json$/.exec(name)?.[1]),
    );
    if (numbers.length <= recentCommands) continue;
    const file = join(directory, 'snapshot.json');
    const text = await orWhenMissing(null, readText(join(data, file)));
    const version = text === null ? 0 : parseStored(text, snapshotFile, file).version;
    const old = numbers.filter((number) => number > 0 && number < version - recentCommands);
    pathsByCa.push(
      old.toSorted((a, b) => a - b).map((number) => `${directory}/command-${number}.json`),
    );
  }
  return pathsByCa.flat();
}
