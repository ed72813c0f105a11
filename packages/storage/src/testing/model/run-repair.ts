/** Runs the real repair on bricks in memory. */
import { dirname } from 'node:path';
import { type Ip, onVolume, paths } from '@krillmanager/core';
import { cluster as identity, settings } from '@krillmanager/core/testing/three-nodes';
import { type BrickTree, indexedDirectories } from '../../brick/brick-tree.ts';
import { hasContentCheck } from '../../brick/name-kinds.ts';
import type { BrickChange } from '../../survivors/change-survivors.ts';
import {
  repairSurvivors,
  type SurvivorContext,
  type SurvivorResult,
} from '../../survivors/repair-survivors.ts';
import {
  type Brick,
  copyTree,
  failsCheck,
  fullHeal,
  isBelow,
  removeTree,
  setMark,
  sync,
} from './bricks.ts';
import { type Cluster, runningOf } from './cluster.ts';

export interface RepairOptions {
  readonly from?: Ip;
  /** The repair dies after this many changes of a brick, within the next one. */
  readonly changeLimit?: number;
}

const interruption = new Error('interrupted');

/** A node's own disk, which has its membership and takes events. */
export function localFilesOf({ bricks }: Cluster) {
  const arbiter = bricks.find(({ isArbiter }) => isArbiter)?.node;
  const files: Readonly<Record<string, string>> = {
    [`${paths.local}/cluster.json`]: JSON.stringify(identity),
    [`${paths.local}/settings.json`]: JSON.stringify({
      ...settings,
      nodes: bricks.map(({ node }) => node),
      storage: { ...settings.storage, ...(arbiter && { arbiter }) },
    }),
  };
  return {
    read: async (path: string) => files[path] ?? null,
    write: async () => undefined,
    remove: async () => undefined,
    directory: async () => undefined,
  };
}

/** What a brick's content check finds. */
export const damagedOn = ({ entries }: Brick, filePaths: Iterable<string>): readonly string[] =>
  [...filePaths].filter((path) => {
    const entry = entries.get(path);
    return entry !== undefined && hasContentCheck(path) && failsCheck(entry);
  });

export async function runRepair(
  cluster: Cluster,
  { from, changeLimit = Number.POSITIVE_INFINITY }: RepairOptions = {},
): Promise<SurvivorResult | 'interrupted' | null> {
  const running = runningOf(cluster);
  const absent = cluster.bricks.filter((brick) => !running.includes(brick));
  const brickOf = (node: Ip) => cluster.bricks.find((brick) => brick.node === node) as Brick;
  const lock = async () => ({ requireHeld: () => undefined, release: async () => undefined });
  let changeCount = 0;
  const machine = {
    clock: { now: () => cluster.nowMs, sleep: async () => undefined },
    files: {
      write: async (path: string) => {
        if (changeCount++ >= changeLimit) throw interruption;
        cluster.isReissueOrdered ||= path === onVolume.reissueOrder;
      },
    },
    local: localFilesOf(cluster),
    holdKrill: lock,
    survivors: {
      find: async () => ({
        running: new Map(running.map(({ node, id }) => [node, id])),
        absent: new Map(absent.map(({ node, id }) => [node, id])),
      }),
      countConnected: async () => running.length,
      list: async (node: Ip): Promise<BrickTree> => {
        const { entries, bootMs, stamps, record, generation } = brickOf(node);
        const uptimeMs = cluster.nowMs - bootMs;
        const changedPaths = new Set(
          brickOf(node)
            .changedPaths.values()
            .filter((path) => indexedDirectories.includes(dirname(path))),
        );
        return {
          entries: new Map(entries),
          changedPaths,
          isComplete: true,
          bootMs,
          uptimeMs,
          stamps,
          record,
          generation,
        };
      },
      findDamaged: async (node: Ip, filePaths: readonly string[]) =>
        damagedOn(brickOf(node), filePaths),
      stopKrill: async () => undefined,
      change: async (node: Ip, change: BrickChange) => {
        const isCutShort = changeCount++ >= changeLimit;
        changeBrick(brickOf(node), change, brickOf, isCutShort);
        sync(brickOf(node));
        if (isCutShort) throw interruption;
      },
    },
  };
  const context = {
    machine,
    log: () => undefined,
    lockCluster: lock,
  } as unknown as SurvivorContext;
  return repairSurvivors(context, { mayRepair: true, ...(from && { from }) }).catch((error) =>
    error === interruption ? 'interrupted' : Promise.reject(error),
  );
}

/** As `survivors/change-brick.ts` does on a disk. Of a change that is cut short, half is done. */
function changeBrick(
  brick: Brick,
  change: BrickChange,
  brickOf: (node: Ip) => Brick,
  isCutShort: boolean,
): void {
  const doneOf = <T>(all: readonly T[]) => (isCutShort ? all.slice(0, all.length / 2) : all);
  if ('marks' in change) {
    const marks = doneOf(change.marks).filter(
      ({ entry }) => brick.entries.get(entry.path)?.gfid === entry.gfid,
    );
    for (const { entry, set, clear } of marks) {
      for (const id of set) setMark(brick, entry.path, id, fullHeal);
      for (const [id, hex] of Object.entries(clear))
        if (brick.entries.get(entry.path)?.marks[id] === hex) setMark(brick, entry.path, id, null);
    }
    if (!isCutShort) brick.record = change.record ?? brick.record;
    if (!isCutShort) brick.generation = change.generation ?? brick.generation;
    return;
  }
  const intactFiles = new Map(
    brick.entries
      .values()
      .flatMap((entry) => (failsCheck(entry) ? [] : [[entry.gfid, entry] as const])),
  );
  for (const { path, found, wanted } of doneOf(change.replacements)) {
    const ownEntry = brick.entries.get(path);
    if ((ownEntry?.gfid ?? null) !== found) continue;
    if (wanted?.isDirectory && found === wanted.gfid) continue;
    removeTree(brick, path);
    if (wanted === null) continue;
    copyTree(brickOf(change.source), brick, path);
    // It keeps an intact file's content under a new name. Under the same one, the plan has to see to that.
    for (const file of damagedOn(brick, brick.entries.keys()).filter((each) =>
      isBelow(each, path),
    )) {
      const entry = intactFiles.get(brick.entries.get(file)?.gfid ?? '');
      if (entry !== undefined && found !== wanted.gfid)
        brick.entries.set(file, { ...entry, marks: {} });
    }
    // A file that keeps its GFID keeps its inode.
    for (const [id, hex] of Object.entries(found === wanted.gfid ? (ownEntry?.marks ?? {}) : {}))
      setMark(brick, path, id, hex);
  }
}
