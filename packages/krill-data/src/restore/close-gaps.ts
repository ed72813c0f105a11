import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { Gap } from '../find-damage.ts';
import { readStoredFile } from '../stored-json.ts';

const storedCommand = z.object({ time: z.string(), version: z.int() });

/**
 * Fills each gap of a copy with a file that changes nothing. So only the missing change is lost, and Krill reads the later ones.
 * @returns a line for each lost change
 * @throws UnknownData
 */
export async function closeGaps(data: string, gaps: readonly Gap[]): Promise<readonly string[]> {
  const losses: string[] = [];
  const fill = (file: string, content: object) =>
    writeFile(join(data, file), JSON.stringify(content), { mode: 0o600 });
  for (const { file, number, next } of gaps) {
    if (file.includes('/wal-')) {
      await fill(file, { revision: number, summary: 'lost', changes: [] });
      losses.push(`${file}, a change of the repository`);
    } else if (number === 0) {
      // The first command makes the entity, so nothing can stand in for it.
      losses.push(`${file}, and with it all of that directory`);
    } else {
      const command = await readStoredFile(data, next, storedCommand);
      const effect = {
        result: 'error',
        msg: 'this command was lost, and the next one stands in for it',
      };
      await fill(file, { ...command, version: number, effect });
      losses.push(`${file}, a change from before ${command.time.slice(0, 19)}Z`);
    }
  }
  return losses;
}
