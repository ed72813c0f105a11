/** Runs the real repair on bricks in memory. */
import { type Ip, onVolume, paths } from '@krillmanager/core';
import { cluster as identity, settings } from '@krillmanager/core/testing/three-nodes';
import type { BrickTree } from '../../brick/brick-tree.ts';
import type { BrickChange } from '../../survivors/change-survivors.ts';
import {
  repairSurvivors,
  type SurvivorContext,
  type SurvivorResult,
} from '../../survivors/repair-survivors.ts';
import { type Brick, copyTree, fullHeal, removeTree, setMark, sync } from './bricks.ts';
import { type Cluster, runningOf } from './cluster.ts';

export interface RepairOptions {
  readonly from?: Ip;
  /** The repair dies after this many changes of a brick, within the next one. */
  readonly changeLimit?: number;
}

const interruption = new Error('interrupted');

const membership = (arbiter: Ip | undefined): Readonly<Record<string, string>> => ({
  [`${paths.local}/cluster.json`]: JSON.stringify(identity),
  [`${paths.local}/settings.json`]: JSON.stringify({
    ...settings,
    storage: { ...settings.storage, ...(arbiter && { arbiter }) },
  }),
});

export async function runRepair(
  cluster: Cluster,
  { from, changeLimit = Number.POSITIVE_INFINITY }: RepairOptions = {},
): Promise<SurvivorResult | 'interrupted' | null> {
  const running = runningOf(cluster);
  const absent = cluster.bricks.filter((brick) => !running.includes(brick));
  const brickOf = (node: Ip) => cluster.bricks.find((brick) => brick.node === node) as Brick;
  const localFiles = membership(cluster.bricks.find(({ isArbiter }) => isArbiter)?.node);
  const lock = async () => ({ requireHeld: () => undefined, release: async () => undefined });
  let changeCount = 0;
  const machine = {
    agents: { status: async () => ({ brick: { complete: true }, copies: running }) },
    clock: { now: () => cluster.nowMs, sleep: async () => undefined },
    files: {
      write: async (path: string) => {
        if (changeCount++ >= changeLimit) throw interruption;
        cluster.isReissueOrdered ||= path === onVolume.reissueOrder;
      },
    },
    local: {
      read: async (path: string) => localFiles[path] ?? null,
      write: async () => undefined,
      directory: async () => undefined,
    },
    holdKrill: lock,
    survivors: {
      find: async () => ({
        running: new Map(running.map(({ node, id }) => [node, id])),
        absent: new Map(absent.map(({ node, id }) => [node, id])),
      }),
      list: async (node: Ip): Promise<BrickTree> => {
        const { entries, bootMs, stamps, record, generation } = brickOf(node);
        const uptimeMs = cluster.nowMs - bootMs;
        return { entries: new Map(entries), bootMs, uptimeMs, stamps, record, generation };
      },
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
    say: () => undefined,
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
  for (const { path, found, wanted } of doneOf(change.replacements)) {
    const ownEntry = brick.entries.get(path);
    if ((ownEntry?.gfid ?? null) !== found) continue;
    if (wanted?.isDirectory && found === wanted.gfid) continue;
    removeTree(brick, path);
    if (wanted === null) continue;
    copyTree(brickOf(change.source), brick, path);
    // A file that keeps its GFID keeps its inode.
    for (const [id, hex] of Object.entries(found === wanted.gfid ? (ownEntry?.marks ?? {}) : {}))
      setMark(brick, path, id, hex);
  }
}
