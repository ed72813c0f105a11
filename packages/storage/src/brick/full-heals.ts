/**
 * Chooses the cheaper kind of heal for each directory that an absent or lost brick lacks changes of.
 *
 * - A granular heal visits each name that was created or removed since the brick was lost. The other bricks
 *   list these names in an index. That suits Krill's history, which is large and grows slowly.
 * - A full heal visits the names that exist now, on both bricks. That suits `.tmp` and the task queue, which
 *   are nearly empty, but use a new name for each write.
 *
 * Invariant: a directory is marked for a full heal only if a heal of its names is already pending, because
 * only that heal removes the mark. The mark, a `trusted.afr` attribute, goes on a seed (a new brick that is
 * filled in advance), or on the running bricks. A name leaves the index only while such a mark covers it.
 */
import { opendir, readdir, realpath } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { field, minuteMs, type RecordOf, recordOf } from '@krillmanager/core';
import { orWhenMissing, runCommand, withoutLinks } from '@krillmanager/host';
import { gfidLinkOf, indexOf } from './brick-layout.ts';
import { parseGetfattr } from './parse-getfattr.ts';

export type FullHeals = RecordOf<typeof fullHealsSchema>;
export const fullHealsSchema = recordOf(() => ({
  /** The lost brick's name in GlusterFS's marks. The new brick inherits it. */
  brickId: field.text,
  /** The ids of the directories. */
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

/**
 * Marks the directories of a running brick, and empties their indexes. GlusterFS would keep those if
 * one more change missed the brick during its full heal, and then visit all their names after all.
 * @returns how many directories had no such mark yet
 */
export async function orderFullHeals(brick: string, brickId: string): Promise<number> {
  let markedCount = 0;
  for await (const { gfid, mark } of findFullHeals(brick, brickId, minChangedNames.runningBrick)) {
    // The link of a GFID leads through directories that Krill could replace by links.
    const path = relative(await realpath(brick), await realpath(gfidLinkOf(brick, gfid)));
    if (path.startsWith('..')) continue;
    const order = () => withoutLinks(brick, (view) => addFullHeal(join(view, path)));
    await order();
    // The index itself stays: the brick's process remembers that it has made it.
    const index = join(indexOf(brick, 'entry-changes'), gfid);
    await runCommand(['find', index, '-ignore_readdir_race', '-type', 'f', '-delete'], {
      timeoutMs: 10 * minuteMs,
    });
    // A heal that has begun meanwhile may have missed the last of these names.
    await order();
    if (mark.data === 0) markedCount += 1;
  }
  return markedCount;
}

/** One index serves all bricks that lack names of a directory, so each of them gets a full heal. */
async function addFullHeal(directory: string): Promise<void> {
  for (const [brickId, { data, metadata, names }] of await readMarks(directory)) {
    if (names === 0) continue;
    const surplus = data === 0 ? surplusNames : 0;
    await writeMark(directory, brickId, { data: data + 1, metadata, names: names + surplus });
  }
}

async function* findFullHeals(brick: string, brickId: string, minNames: number) {
  const index = indexOf(brick, 'entry-changes');
  for (const entry of await orWhenMissing([], readdir(index, { withFileTypes: true }))) {
    if (!entry.isDirectory()) continue;
    const indexHasAtLeast = async (names: number): Promise<boolean> =>
      (await orWhenMissing(0, countNames(join(index, entry.name), names))) >= names;
    if (!(await indexHasAtLeast(minNames))) continue;
    const directory = gfidLinkOf(brick, entry.name);
    const currentNames = await orWhenMissing(null, countNames(directory));
    // A full heal visits the current names on two bricks. It is cheaper only if more names than that have changed.
    if (currentNames === null || !(await indexHasAtLeast(2 * currentNames + 1))) continue;
    const mark = (await readMarks(directory)).get(brickId);
    if (mark !== undefined && mark.names > 0) yield { gfid: entry.name, mark };
  }
}

/** The changes that a brick lacks. On a directory, `data` means "full". */
type Mark = Readonly<Record<'data' | 'metadata' | 'names', number>>;

/** By the ids of the bricks. Empty if the directory was removed meanwhile. */
async function readMarks(directory: string): Promise<ReadonlyMap<string, Mark>> {
  const { stdout } = await runCommand(
    ['getfattr', '--dump', '--match=^trusted\\.afr\\..*-client-', '--encoding=hex', directory],
    { accept: [1] },
  );
  return new Map(
    parseGetfattr(stdout).flatMap(({ name, hex }) => {
      const counters = /^(\w{8})(\w{8})(\w{8})$/.exec(hex)?.slice(1);
      if (counters === undefined) return [];
      const [data = 0, metadata = 0, names = 0] = counters.map((each) => Number.parseInt(each, 16));
      return [[name.replace('trusted.afr.', ''), { data, metadata, names }]];
    }),
  );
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
