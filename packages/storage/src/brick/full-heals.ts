/**
 * Chooses the cheaper kind of heal for each directory that an absent or lost brick lacks changes of.
 *
 * - A granular heal visits each name that was created or removed since the brick was lost. The other
 *   bricks list these names in an index. That suits Krill's history, which is large and grows slowly.
 * - A full heal visits the names that exist now, on both bricks. That suits `.tmp` and the task queue,
 *   which are nearly empty, but use a new name for each write.
 *
 * Invariant: a directory is marked for a full heal only if a heal of its names is already pending,
 * because only that heal removes the mark. The mark goes on a seed, or on the running bricks.
 */
import { opendir, readdir, realpath } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { field, recordOf } from '@krillmanager/core';
import { orWhenMissing, runCommand, withoutLinks } from '@krillmanager/host';
import { gfidLinkOf, indexOf } from './brick-layout.ts';

export interface FullHeals {
  /** The lost brick's name in GlusterFS's marks. The new brick inherits it. */
  readonly brickId: string;
  /** The ids of the directories. */
  readonly gfids: readonly string[];
}

export const fullHealsSchema = recordOf<FullHeals>(() => ({
  brickId: field.text,
  gfids: field.texts,
}));

/** With fewer changed names, either heal is quick. A running brick is changed only if it saves seconds. */
const minChangedNames = { seed: 20, runningBrick: 500 };

/** Reads the index of a brick that is complete. */
export async function chooseFullHeals(brick: string, brickId: string): Promise<FullHeals> {
  const gfids: string[] = [];
  for await (const { gfid } of findFullHeals(brick, brickId, minChangedNames.seed))
    gfids.push(gfid);
  return { brickId, gfids };
}

/** Marks the directories of a seed. */
export const markFullHeal = (directory: string, brickId: string): Promise<void> =>
  writeMark(directory, brickId, { data: 1, metadata: 0, names: 0 });

/**
 * A granular heal that has just begun will subtract the count of names that it has read. The surplus
 * outlasts that, so a full heal follows, and removes the mark.
 */
const surplusNames = 1_000_000;

/** Marks the directories of a running brick. @returns how many had no such mark yet */
export async function orderFullHeals(brick: string, brickId: string): Promise<number> {
  let marked = 0;
  for await (const { gfid, mark } of findFullHeals(brick, brickId, minChangedNames.runningBrick)) {
    if (mark.data > 0) continue;
    const fullMark = { data: 1, metadata: mark.metadata, names: mark.names + surplusNames };
    // The link of a GFID leads through directories that Krill could replace by links.
    const path = relative(await realpath(brick), await realpath(gfidLinkOf(brick, gfid)));
    if (path.startsWith('..')) continue;
    await withoutLinks(brick, (view) => writeMark(join(view, path), brickId, fullMark));
    marked += 1;
  }
  return marked;
}

async function* findFullHeals(brick: string, brickId: string, minNames: number) {
  const index = indexOf(brick, 'entry-changes');
  for (const entry of await orWhenMissing([], readdir(index, { withFileTypes: true }))) {
    if (!entry.isDirectory()) continue;
    const hasChanged = async (names: number): Promise<boolean> =>
      (await orWhenMissing(0, countNames(join(index, entry.name), names))) >= names;
    if (!(await hasChanged(minNames))) continue;
    const directory = gfidLinkOf(brick, entry.name);
    const presentNames = await orWhenMissing(null, countNames(directory));
    if (presentNames === null || !(await hasChanged(2 * presentNames + 1))) continue;
    const mark = await readMark(directory, brickId);
    if (mark.names > 0) yield { gfid: entry.name, mark };
  }
}

/** The changes that a brick lacks. On a directory, `data` means "full". */
type Mark = Readonly<Record<'data' | 'metadata' | 'names', number>>;

async function readMark(directory: string, brickId: string): Promise<Mark> {
  const { stdout } = await runCommand(
    ['getfattr', `--name=trusted.afr.${brickId}`, '--encoding=hex', directory],
    // It has no such mark, or was removed meanwhile.
    { accept: [1] },
  );
  const counters = /=0x(\w{8})(\w{8})(\w{8})$/m.exec(stdout)?.slice(1) ?? [];
  const [data = 0, metadata = 0, names = 0] = counters.map((hex) => Number.parseInt(hex, 16));
  return { data, metadata, names };
}

async function writeMark(directory: string, brickId: string, { data, metadata, names }: Mark) {
  const hex = [data, metadata, names].map((each) => each.toString(16).padStart(8, '0')).join('');
  const mark = [`--name=trusted.afr.${brickId}`, `--value=0x${hex}`];
  await runCommand(['setfattr', '--no-dereference', ...mark, directory]);
}

/** An index may have millions of names, so they are not kept in memory. It stops at `limit`. */
export async function countNames(directory: string, limit = Infinity): Promise<number> {
  let count = 0;
  for await (const _entry of await opendir(directory, { bufferSize: 1024 })) {
    count += 1;
    if (count >= limit) break;
  }
  return count;
}
