/**
 * Runs the real key store on bricks in memory, and checks its promise: while one intact copy of a key
 * exists in the cluster, Krill keeps that key.
 */
import { basename, dirname } from 'node:path';
import { type HostFiles, type Ip, minuteMs } from '@krillmanager/core';
import { type BrickFiles, storeKeys } from '../../keys/collect-keys.ts';
import { keyStore } from '../../keys/key-store.ts';
import { type KeyContext, repairKeys } from '../../keys/repair-keys.ts';
import { aheadOf, type Brick, wrongContents } from './bricks.ts';
import { Violation } from './check-rules.ts';
import { type Cluster, intactKey, isMajority, keys, runningOf, takeStep } from './cluster.ts';
import { localFilesOf } from './run-repair.ts';

function storeOf(brick: Brick) {
  const local: Pick<HostFiles, 'read' | 'list' | 'write' | 'directory'> = {
    read: async (path) => brick.storeFiles.get(path) ?? null,
    list: async () => [...brick.storeFiles.keys()].map((path) => basename(path)),
    write: async (path, text) => {
      brick.storeFiles = new Map(brick.storeFiles).set(path, text);
    },
    directory: async () => undefined,
  };
  return keyStore(local as HostFiles, 'model', (_id, text) => text === intactKey);
}

const filesOf = ({ entries }: Brick, isListed = (_ms: number) => true): BrickFiles => ({
  list: async (directory) =>
    [...entries].flatMap(([path, { modifiedMs }]) =>
      dirname(path) === directory && isListed(modifiedMs) ? basename(path) : [],
    ),
  read: async (path) => entries.get(path)?.hash ?? null,
});

/**
 * An agent takes as long as it may for a new key: a minute. At a boot, it stores all keys before any heal.
 * It repairs its store before the next event here, and within two minutes in reality.
 */
export async function storeNewKeys(cluster: Cluster, brick: Brick, isBoot = false): Promise<void> {
  // A key from before the clock went back is dated in the future. The agent's timer ignores that.
  const ageMs = (ms: number): number => {
    const clockMs = cluster.nowMs + cluster.clockErrorMs;
    return (ms > clockMs ? cluster.nowMs : clockMs) - ms;
  };
  const files = filesOf(brick, (ms) => isBoot || ageMs(ms) >= minuteMs);
  if (!brick.isArbiter) await storeKeys(storeOf(brick), files, 'all');
}

export function spoilStoredKey(brick: Brick, key: string): void {
  const path = `${storeOf(brick).directory}/${basename(key)}`;
  if (brick.storeFiles.has(path))
    brick.storeFiles = new Map(brick.storeFiles).set(path, wrongContents.rot);
}

function keysUsedBy({ keyCommands }: Cluster, { entries }: Pick<Brick, 'entries'>) {
  const gfids = new Set([...entries.values()].map(({ gfid }) => gfid));
  const isFirst = (key: string): boolean => /K[01]$/.test(key);
  return [...keyCommands].flatMap(([key, gfid]) => (gfids.has(gfid) || isFirst(key) ? key : []));
}

const keysInUse = (cluster: Cluster) => keysUsedBy(cluster, { entries: cluster.accepted });

const isOnBrick = (key: string, { entries }: Brick): boolean =>
  entries.get(key)?.hash === intactKey;

const isOnNode = (key: string, brick: Brick): boolean =>
  isOnBrick(key, brick) ||
  [...brick.storeFiles].some(
    ([path, text]) => basename(path) === basename(key) && text === intactKey,
  );

/** The keys in use of which any brick or store has an intact copy, running or not. */
export const survivingKeys = (cluster: Cluster): readonly string[] =>
  keysInUse(cluster).filter((key) => cluster.bricks.some((brick) => isOnNode(key, brick)));

/** Only a disk's own damage may take the last copy. */
export function checkKeysSurvive(formerKeys: readonly string[], cluster: Cluster): void {
  const lostKeys = new Set(keysInUse(cluster)).difference(new Set(survivingKeys(cluster)));
  const lostKey = formerKeys.find((key) => lostKeys.has(key));
  if (lostKey !== undefined) throw new Violation('last copy lost', lostKey);
}

/** No repair of ours takes an intact key from a brick, whatever the operator confirms. */
export function checkNoKeyOverwritten(before: Cluster, after: Cluster): void {
  for (const [at, brick] of before.bricks.entries())
    for (const key of brick.entries.keys())
      if (isOnBrick(key, brick) && !isOnBrick(key, after.bricks[at] as Brick))
        throw new Violation('intact key overwritten', `${key} on ${brick.node}`);
}

/** Each running node with a data brick checks its keys. @param lookUp what an access to the volume sets off */
export async function putBackKeys(cluster: Cluster, lookUp: (path: string) => void): Promise<void> {
  const dataBricks = runningOf(cluster).filter(({ isArbiter }) => !isArbiter);
  if (!isMajority(cluster, runningOf(cluster))) return;
  const reachableKeys = keysInUse(cluster).filter((key) =>
    dataBricks.some((brick) => isOnNode(key, brick)),
  );
  // The first node may need a key that only a later one stores.
  for (const brick of [...dataBricks, ...dataBricks])
    await repairKeys(contextOf(cluster, brick, lookUp), { mayRestart: false }).catch((error) =>
      error.cause === refusal ? undefined : Promise.reject(error),
    );
  for (const brick of cluster.isSettled ? dataBricks : []) {
    const key = reachableKeys.find((each) => !isOnBrick(each, brick));
    if (key !== undefined) throw new Violation('key not put back', `${key} on ${brick.node}`);
  }
}

const refusal = new Error('the volume refuses this name');

function contextOf(cluster: Cluster, brick: Brick, lookUp: (path: string) => void): KeyContext {
  const running = runningOf(cluster);
  const put = async (name: string): Promise<void> => {
    lookUp(name.replace(/\/$/, ''));
    if (!takeStep(cluster, { put: name })) throw refusal;
  };
  const status = async (node: Ip) => {
    const other = running.find((each) => each.node === node);
    const report = other && { complete: true, aheadOf: aheadOf(other, cluster.bricks) };
    return report ? { brick: report, copyCount: cluster.bricks.length, faults: [] } : null;
  };
  const findCopies = async (ids: readonly string[]) => {
    const copies = new Map<string, string>();
    for (const other of running)
      for (const id of ids) if (await storeOf(other).read(id)) copies.set(id, intactKey);
    return copies;
  };
  const machine = {
    addresses: () => [brick.node],
    agents: { status },
    clock: { now: () => cluster.nowMs },
    local: localFilesOf(cluster),
    files: {
      read: async (path: string) => {
        lookUp(path);
        return filesOf(brick).read(path);
      },
      list: (path: string) => filesOf(brick).list(path),
      directory: async () => void (brick.entries.has(keys) || (await put(`${keys}/`))),
      write: put,
    },
    keys: {
      openStore: async () => storeOf(brick),
      brickFiles: filesOf(brick),
      findCopies,
      findMissing: async () =>
        keysUsedBy(cluster, brick).flatMap((key) =>
          isOnBrick(key, brick) ? [] : { id: basename(key), owner: 'ca' },
        ),
    },
  };
  const lockCluster = async () => ({ release: async () => undefined });
  return { machine, lockCluster } as unknown as KeyContext;
}
