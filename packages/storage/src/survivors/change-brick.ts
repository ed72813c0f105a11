import { field, paths, recordOf, rootOnly } from '@krillmanager/core';
import { hostFiles, withoutLinks } from '@krillmanager/host';
import { changeMarks } from '../brick/change-marks.ts';
import { generationFileOf, generationSchema } from '../brick/generation.ts';
import { requireOnVolume } from '../brick/list-brick.ts';
import { repairRecordFileOf, repairRecordSchema } from '../brick/repair-record.ts';
import { replaceEntries } from '../brick/rewrite/replace-entries.ts';
import type { SurvivorPorts } from './running-bricks.ts';

const gfid = field.text.regex(/^[\da-f-]{36}$/);
const brickId = field.text.regex(/^[\w-]+$/);
const path = field.text.regex(/^[^\\\n]+$/);

const marksSchema = recordOf(() => ({
  marks: field.list({
    entry: field.object({ path, gfid, isDirectory: field.flag }),
    set: brickId.array(),
    clear: field.map(field.text),
  }),
  record: field.record(repairRecordSchema).optional(),
  generation: field.record(generationSchema).optional(),
}));

const replacementsSchema = recordOf(() => ({
  replacements: field.list({
    path,
    found: gfid.nullable(),
    wanted: field
      .object({
        gfid,
        isDirectory: field.flag,
        rights: field.text.regex(/^[0-7]+:\d+:\d+$/).optional(),
      })
      .nullable(),
  }),
  source: field.ip,
  isForArbiter: field.flag,
}));

/**
 * Carries out a repair's order on this server's brick. A repair has dozens of orders for heal marks while Krill is
 * stopped, so these do not wait for the start of a job.
 * @param replace carries out any other order, with {@link replaceOnBrick}
 */
export async function changeBrick(
  request: unknown,
  replace: (request: unknown) => Promise<void>,
  brick: string = paths.brick,
): Promise<void> {
  const change = marksSchema.parse(request);
  if (change === null) return replace(request);
  for (const { entry } of change.marks) if (entry.path !== '.') requireOnVolume(entry.path);
  const store = (file: string, value: unknown) =>
    value && hostFiles().write(file, JSON.stringify(value), rootOnly);
  await store(generationFileOf(brick), change.generation);
  await store(repairRecordFileOf(brick), change.record);
  if (change.marks.length > 0) await withoutLinks(brick, (view) => changeMarks(view, change.marks));
}

/** Carries out an order to replace entries of this server's brick by those of `source`. */
export async function replaceOnBrick(
  request: unknown,
  { pack }: Pick<SurvivorPorts, 'pack'>,
  brick: string = paths.brick,
): Promise<void> {
  const order = replacementsSchema.parse(request);
  if (order === null) throw new Error('this is no change of a brick');
  const { replacements, source, isForArbiter } = order;
  for (const each of replacements) requireOnVolume(each.path);
  await withoutLinks(brick, (view) =>
    replaceEntries(view, replacements, {
      pack: (entryPaths) => pack(source, entryPaths),
      isForArbiter,
    }),
  );
}
