/**
 * Replaces corrupt files of a brick. In a repair, the brick on `node` has the `wrong` version of a file, and gets the
 * `right` one from `source`. A version is "GFID HASH": GlusterFS's id of the file, and the hash of its content.
 *
 * Invariant: a file is replaced only if it is still the wrong one *after* its brick was found to lack
 * no change. A file that was merely behind has been healed by then.
 */
import {
  type ClusterSettings,
  count,
  type HostFiles,
  type Ip,
  isPaused,
  type Listing,
  onVolume,
  repairOfBricks,
  statusOfAll,
  UserError,
  waitAWhile,
} from '@krillmanager/core';
import { leaveEvent, readPause } from '@krillmanager/host';
import type { Step } from '@krillmanager/plan';
import type { JobContext } from '@krillmanager/tasks';
import type { Repair } from './choose-repairs.ts';
import { type BrickPorts, maxPathsPerRequest } from './examine-bricks.ts';
import { whyUnsettled } from './find-holders.ts';
import { gfidOf } from './resolve-split-brain.ts';

export interface ComparisonContext extends JobContext<BrickPorts & { readonly local: HostFiles }> {
  /** Takes the cluster's locks, asks for the steps, and executes them. */
  readonly runSteps: (
    lock: { readonly holder: string; readonly isLocal: boolean },
    settings: ClusterSettings,
    steps: () => Promise<readonly Step[]>,
  ) => Promise<void>;
}

/** A lookup brings a missing name back at once. The self-heal daemon may bring its content. */
const returnTimeoutMs = 30_000;

export const notRepaired = (why: string): UserError =>
  new UserError(`some files differ, and are not repaired, because ${why}`, {
    hint: 'GlusterFS heals a brick that is behind. Try again when "krillmanager status" shows no fault, heal or pause',
  });

/** @returns the files that are back, and those that are not. The others needed no repair any more */
export async function repairBricks(
  { machine, runSteps }: ComparisonContext,
  settings: ClusterSettings,
  repairs: readonly Repair[],
  { isAutomatic, mayBeBehind }: { readonly isAutomatic: boolean; readonly mayBeBehind: boolean },
) {
  if (repairs.length === 0) return { finishedRepairs: [], pendingRepairs: [] };
  let startedRepairs: readonly Repair[] = [];
  // The damaged file may be the cluster's lock itself. Then no command can hold that lock.
  const isLocal = repairs.some(({ path }) => path.startsWith(onVolume.lock));
  await runSteps({ holder: repairOfBricks, isLocal }, settings, async () => {
    const answers = await statusOfAll(settings.nodes, machine.agents);
    for (const { node, isSplit } of repairs) {
      const why = whyUnsettled(node, answers, mayBeBehind || isSplit);
      if (why !== null) throw notRepaired(`the brick on ${node} ${why}`);
    }
    startedRepairs = await filterStillWrong(machine, repairs);
    if (isAutomatic && startedRepairs.length > 0) await announce(machine, startedRepairs);
    return stepsOf(startedRepairs);
  });
  let pendingRepairs = startedRepairs;
  const areBack = async (): Promise<boolean> => {
    pendingRepairs = await filterStillMissing(machine, settings, pendingRepairs);
    return pendingRepairs.length === 0;
  };
  await waitAWhile(areBack, { clock: machine.clock, timeoutMs: returnTimeoutMs, everyMs: 2000 });
  return {
    finishedRepairs: startedRepairs.filter((each) => !pendingRepairs.includes(each)),
    pendingRepairs,
  };
}

/** A pause may have begun while the bricks were read. */
async function announce(
  { local, clock }: ComparisonContext['machine'],
  repairs: readonly Repair[],
): Promise<void> {
  if (isPaused('file-replace', await readPause(local), clock.now()))
    throw notRepaired('automatic actions are paused');
  const why = repairs.some(({ isSplit }) => isSplit) ? 'a split-brain' : 'corruption';
  const text = `replacing ${count(repairs.length, 'file')} of the brick on ${nodesOf(repairs).join(', ')} because of ${why}, such as ${repairs[0]?.path}`;
  await leaveEvent(local, { atMs: clock.now(), kind: 'action', code: 'file-replace', text });
}

const nodesOf = (repairs: readonly Repair[]): readonly Ip[] => [
  ...new Set(repairs.map(({ node }) => node)),
];

async function listFiles({ bricks }: BrickPorts, nodes: readonly Ip[], repairs: readonly Repair[]) {
  const listings = new Map<Ip, Listing>();
  for (const node of new Set(nodes)) {
    for (let offset = 0; offset < repairs.length; offset += maxPathsPerRequest) {
      const only = repairs.slice(offset, offset + maxPathsPerRequest).map(({ path }) => path);
      listings.set(
        node,
        new Map([...(listings.get(node) ?? []), ...(await bricks.list(node, { only }))]),
      );
    }
  }
  return (node: Ip, path: string) => listings.get(node)?.get(path);
}

/** The former holder of the lock may have repaired a file, and Krill may have replaced it. */
async function filterStillWrong(ports: BrickPorts, repairs: readonly Repair[]) {
  const refusedPaths = await ports.bricks.refused(
    repairs.filter(({ isSplit }) => isSplit).map(({ path }) => path),
  );
  const entryOf = await listFiles(ports, nodesOf(repairs), repairs);
  return repairs.filter(({ node, path, wrong, isSplit }) =>
    isSplit ? refusedPaths.includes(path) : entryOf(node, path) === wrong,
  );
}

/** The file may have changed on all bricks since. An arbiter has no content. */
async function filterStillMissing(
  ports: BrickPorts,
  { storage }: ClusterSettings,
  repairs: readonly Repair[],
) {
  const entryOf = await listFiles(
    ports,
    repairs.flatMap(({ node, source }) => [node, source]),
    repairs,
  );
  return repairs.filter(({ node, source, path }) => {
    const [ownEntry = '', sourceEntry = ''] = [entryOf(node, path), entryOf(source, path)];
    return node === storage.arbiter
      ? gfidOf(ownEntry) !== gfidOf(sourceEntry)
      : ownEntry !== sourceEntry;
  });
}

/** One step for each repair, but only one for all hard links of a file that is rewritten in place. */
function stepsOf(repairs: readonly Repair[]): readonly Step[] {
  const byFile = new Map(
    repairs.map((each) => [`${each.node} ${each.right} ${isRewrite(each) ? '' : each.path}`, each]),
  );
  return [...byFile.values()].map(({ node, path, right, source, wrong = null }) => ({
    kind: 'brick.repair',
    ...{ node, path, right, source, wrong },
  }));
}

/** The file keeps its GFID (its id in GlusterFS), and only its content is replaced. */
const isRewrite = ({ right, wrong = '' }: Repair): boolean => gfidOf(right) === gfidOf(wrong);
