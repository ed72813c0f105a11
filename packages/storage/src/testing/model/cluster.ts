/** The bricks of a cluster, and what Krill has accepted on them. */
import { dirname } from 'node:path';
import { dayMs } from '@krillmanager/core';
import type { Entry } from '../../brick/brick-tree.ts';
import { type Brick, changeName, isBelow, newBrick, setDirty, sync } from './bricks.ts';

export const layouts = { three: 3, arbiter: 3, five: 5 } as const;
export type Layout = keyof typeof layouts;

export interface Cluster {
  readonly bricks: readonly Brick[];
  nowMs: number;
  /** It numbers GFIDs and names. */
  serial: number;
  /** No change set of the repository gets a lower number. */
  revision: number;
  /** What the bricks have to keep. */
  accepted: Map<string, Entry>;
  /** Changes of these were under way at a crash. Either state is right. */
  openPaths: ReadonlySet<string>;
  /** For each key, the GFID of the command from which on Krill uses it. */
  keyCommands: ReadonlyMap<string, string>;
  /** The one name other than a key that a disk has lost or damaged. */
  lostPath: string | null;
  /** The last event has left no difference between the running bricks that a repair or a heal would remove. */
  isSettled: boolean;
  /** Agents exchange stamps, unless one is dead. */
  hasDeadAgent: boolean;
  /** What is added to the time of each write. */
  clockErrorMs: number;
  isReissueOrdered: boolean;
}

/** A name that ends with a slash is a directory. */
export interface Step {
  readonly put?: string;
  readonly remove?: string;
  /** The file gets its new name by a rename of this one. */
  readonly from?: string;
  readonly isUnsynced?: true;
  readonly usesKey?: string;
}

export const data = 'krill/data';
export const keys = `${data}/keys`;
export const isKey = (path: string): boolean => isBelow(path, keys);
/** Each file with this content is the key that its name says. */
export const intactKey = 'key';

const firstNames = [
  ...['./', 'status/', 'status/storage.json', 'config/', 'config/settings.json'],
  ...['krill/', 'krill/guard/', `${data}/`],
  ...`.tmp/ keys/ keys/K0 keys/K1 tasks/ tasks/pending/ tasks/pending/0
    cas/ cas/ca/ cas/ca/command-0.json cas/ca/command-1.json cas/other/ cas/other/command-0.json
    ca_objects/ ca_objects/ca.json ca_objects/other.json
    pubd_objects/ pubd_objects/0/ pubd_objects/0/snapshot.json pubd_objects/0/wal-0.json`
    .split(/\s+/)
    .map((name) => `${data}/${name}`),
];

export function newCluster(layout: Layout): Cluster {
  const cluster: Cluster = {
    bricks: Array.from({ length: layouts[layout] }, (_, at) =>
      newBrick(at + 1, layout === 'arbiter' && at === 2),
    ),
    ...{
      nowMs: dayMs,
      serial: 1,
      revision: 1,
      accepted: new Map(),
      openPaths: new Set(),
      keyCommands: new Map(),
      lostPath: null,
      isSettled: false,
    },
    ...{ hasDeadAgent: false, clockErrorMs: 0, isReissueOrdered: false },
  };
  for (const put of firstNames) takeStep(cluster, { put });
  const firstCommand = cluster.accepted.get(`${data}/cas/ca/command-0.json`)?.gfid ?? '';
  cluster.keyCommands = new Map(['K0', 'K1'].map((id) => [`${keys}/${id}`, firstCommand]));
  cluster.nowMs += dayMs;
  return cluster;
}

export const cloneOf = (cluster: Cluster): Cluster => ({
  ...cluster,
  bricks: cluster.bricks.map((brick) => ({ ...brick, entries: new Map(brick.entries) })),
  accepted: new Map(cluster.accepted),
});

export const runningOf = ({ bricks }: Cluster): readonly Brick[] =>
  bricks.filter(({ state }) => state === 'running');

export const isMajority = ({ bricks }: Cluster, some: readonly Brick[]): boolean =>
  2 * some.length > bricks.length;

/**
 * A client changes one name.
 * @param reachedBricks if the step is under way at a crash, the bricks that it has reached
 * @returns false if the volume refuses the name, or one of its directories
 */
export function takeStep(cluster: Cluster, step: Step, reachedBricks?: readonly Brick[]): boolean {
  const { bricks, accepted } = cluster;
  const name = step.put ?? step.remove ?? '';
  const path = name.replace(/\/$/, '');
  const agrees = (brick: Brick, at: string): boolean =>
    at === '.' ||
    (brick.entries.get(at)?.gfid === gfidAt(cluster, at) && agrees(brick, dirname(at)));
  const voters = runningOf(cluster).filter((brick) => agrees(brick, path));
  const hasParent = path === '.' || gfidAt(cluster, dirname(path)) !== undefined;
  if (!hasParent || !isMajority(cluster, voters) || voters.every(({ isArbiter }) => isArbiter))
    return false;
  if (step.remove !== undefined && !accepted.has(path)) return true;

  cluster.nowMs += 1;
  const atMs = cluster.nowMs + cluster.clockErrorMs;
  const { from } = step;
  const made = step.put === undefined ? null : newEntry(cluster, name, atMs);
  const entry = (from && accepted.get(from)) || made;
  if (step.usesKey && made)
    cluster.keyCommands = new Map(cluster.keyCommands).set(step.usesKey, made.gfid);
  const takers = runningOf(cluster).filter((brick) => agrees(brick, dirname(path)));
  const change = (all: readonly Brick[], some: readonly Brick[]): void => {
    if (from !== undefined) changeName(all, some, { path: from, entry: null, atMs });
    changeName(all, some, { path, entry, atMs });
  };
  if (reachedBricks !== undefined) {
    for (const brick of reachedBricks) {
      setDirty(brick, dirname(path));
      brick.changedPaths = new Set([...brick.changedPaths, path]);
    }
    change(reachedBricks, reachedBricks);
    reachedBricks.forEach(sync);
    cluster.openPaths = new Set([...cluster.openPaths, path]);
    return true;
  }
  // Krill writes each file in this directory first.
  if (entry && isBelow(path, data) && accepted.has(`${data}/.tmp`))
    changeName(bricks, takers, { path: `${data}/.tmp/file`, entry: null, atMs });
  change(bricks, takers);
  accepted.delete(from ?? '');
  if (!step.isUnsynced) takers.forEach(sync);
  for (const each of accepted.keys()) if (isBelow(each, path)) accepted.delete(each);
  if (entry) accepted.set(path, entry);
  if (cluster.openPaths.has(path))
    cluster.openPaths = new Set([...cluster.openPaths].filter((each) => each !== path));
  return true;
}

/** Keys are damaged and put back any number of times. So what counts for them is what most bricks have. */
function gfidAt(cluster: Cluster, path: string): string | undefined {
  if (!isKey(path)) return cluster.accepted.get(path)?.gfid;
  const holders = Map.groupBy(runningOf(cluster), ({ entries }) => entries.get(path)?.gfid);
  return [...holders].find(([, bricks]) => isMajority(cluster, bricks))?.[0];
}

export function newEntry(cluster: Cluster, name: string, modifiedMs: number): Entry {
  const [gfid, isDirectory] = [String(cluster.serial++), name.endsWith('/')];
  const content = isDirectory ? { size: 0 } : { size: 1, hash: isKey(name) ? intactKey : gfid };
  return { gfid, isDirectory, rights: '600:0:0', modifiedMs, marks: {}, ...content };
}

const namesIn = ({ accepted }: Cluster, directory: string): readonly string[] =>
  [...accepted.keys()].filter((path) => dirname(path) === `${data}/${directory}`);

/** The commands of a CA are numbered without a gap. */
const command = (cluster: Cluster): Step => ({
  put: `${data}/cas/ca/command-${namesIn(cluster, 'cas/ca').length}.json`,
});

function publication(cluster: Cluster): Step {
  const walPath = () => `${data}/pubd_objects/0/wal-${cluster.revision}.json`;
  while (cluster.accepted.has(walPath())) cluster.revision += 1;
  return { put: walPath() };
}

export const unusedCa = `${data}/cas/unused`;

/** What the writers of the volume do, with Krill's order and syncs. */
export const changes = {
  roa: (cluster) => {
    const pending = `${data}/cas/pending-${cluster.serial}.cmd`;
    return [
      { put: pending },
      { put: `${data}/ca_objects/ca.json` },
      { ...command(cluster), from: pending },
      publication(cluster),
    ];
  },
  'new-key': (cluster) => {
    const key = `${keys}/K${cluster.serial}`;
    return [{ put: key }, { ...command(cluster), usesKey: key }];
  },
  /** A CA that is never used has no objects. */
  'new-ca': ({ accepted }) =>
    accepted.has(unusedCa) ? [] : [{ put: `${unusedCa}/` }, { put: `${unusedCa}/command-0.json` }],
  'delete-new-ca': () => [{ remove: unusedCa }],
  'delete-ca': (cluster) => [
    publication(cluster),
    { remove: `${data}/ca_objects/other.json` },
    { remove: `${data}/cas/other` },
  ],
  task: (cluster) => [
    { put: 'krill/guard/publishers.json' },
    { put: `${data}/tasks/pending/${cluster.serial}` },
    { remove: namesIn(cluster, 'tasks/pending')[0] ?? `${data}/tasks/none`, isUnsynced: true },
  ],
  compaction: (cluster) => [
    publication(cluster),
    { put: `${data}/pubd_objects/0/snapshot.json` },
    ...namesIn(cluster, 'pubd_objects/0')
      .filter((path) => path.includes('wal-'))
      .map((remove): Step => ({ remove, isUnsynced: true })),
  ],
  /** Krill drops a command that a crash has interrupted early. */
  start: (cluster) =>
    namesIn(cluster, 'cas').flatMap((remove) => (remove.endsWith('.cmd') ? { remove } : [])),
  settings: () => [{ put: 'config/settings.json' }],
} satisfies Record<string, (cluster: Cluster) => readonly Step[]>;

export type Change = keyof typeof changes;
