import { statSync } from 'node:fs';
import { KrillsyncError } from '../krillsync-error.ts';
import { sourceLimits } from '../limits.ts';
import { type Payloads, readPayloads } from '../objects/read-payloads.ts';
import { chainFrom, planUpdate } from '../rrdp/plan-update.ts';
import { countPublishes, eachObject } from '../rrdp/scan-file.ts';
import type { ObjectSink } from '../rrdp/scan-objects.ts';
import type { Setup } from '../setup.ts';
import type { VersionFiles } from '../update/rrdp-directory.ts';
import type { State } from '../update/state.ts';
import { exceedsShare, type Loss, type Removal, type RemovalRule } from './hold.ts';
import { KeyTable } from './key-table.ts';

export interface Change {
  readonly before: VersionFiles;
  readonly after: VersionFiles;
  readonly state: State;
}

/**
 * Finds what an update removes. Reading the names in large snapshots takes time, and deltas usually
 * show at once that it is little. Deltas can be wrong, so they count only if they explain the
 * change in the number of objects. If many names disappear, the objects are read, because they may
 * only have new names.
 */
export async function findRemoval(
  setup: Setup,
  change: Change,
  rule: RemovalRule,
): Promise<Removal> {
  const { before } = change;
  const { namesFreeBytes } = { ...sourceLimits, ...setup.limits };
  const isSmallSnapshot =
    statSync(before.pathOf(before.notification.snapshot)).size < namesFreeBytes;
  const smallRemoval = isSmallSnapshot
    ? undefined
    : await findSmallRemovalByDeltas(setup, change, rule);
  return smallRemoval ?? compareSnapshots(setup, change, rule, isSmallSnapshot);
}

/** Undefined if the deltas do not show that the update removes little. */
async function findSmallRemovalByDeltas(setup: Setup, change: Change, rule: RemovalRule) {
  const { before, after } = change;
  const [served, offered] = [before.notification, after.notification];
  const plan = planUpdate(served, offered);
  const chain = chainFrom(served, offered);
  if (plan.do !== 'update' || !plan.trustsDeltas || !chain?.length) return undefined;
  const withdrawnUris = new Set<string>();
  let netGrowth = 0;
  for (const delta of chain) {
    await after.scanDelta(delta, {
      publish: ({ text }, _content, replaces) => {
        withdrawnUris.delete(text);
        if (replaces === undefined) netGrowth += 1;
      },
      withdraw: ({ text }) => {
        withdrawnUris.add(text);
        netGrowth -= 1;
      },
    });
  }
  if ([...withdrawnUris].some(isManifest)) return undefined;
  const totalObjects = await countObjects(setup, change, before);
  if (totalObjects + netGrowth !== (await countObjects(setup, change, after))) return undefined;
  const removal = { of: totalObjects, removed: withdrawnUris.size, points: [] };
  return exceedsShare(removal, rule) ? undefined : removal;
}

/** The number was usually counted when the file arrived. */
async function countObjects({ stop }: Setup, { after, state }: Change, files: VersionFiles) {
  const { snapshot } = files.notification;
  const fileRecord = [...after.staged, state.files.get(snapshot.path)].find(
    (file) => file?.hash === snapshot.hash,
  );
  return fileRecord?.publishes ?? (await countPublishes(files.pathOf(snapshot), stop));
}

/** A ROA payload takes at least six bytes, which are eight characters in base64. */
const minPayloadChars = 8;
/** A ROA may become this much shorter when it is signed again. */
const roaSlackChars = 64;

const isManifest = (uri: string): boolean => uri.endsWith('.mft');
const pointOf = (uri: string): string => uri.slice(0, uri.lastIndexOf('/') + 1);

/**
 * Finds what the served snapshot has and the offered one lacks. Only if relying parties may lose
 * many objects, it reads their content. A removed object counts as many times as it has payloads.
 * If a ROA is replaced by a shorter one, the payloads that may be missing count.
 *
 * @param countsPayloads whether payloads count for the total share. Otherwise only names count, as in
 * deltas.
 * @throws KrillsyncError if the offered snapshot is invalid.
 */
async function compareSnapshots(
  setup: Setup,
  change: Change,
  { least, percent }: RemovalRule,
  countsPayloads: boolean,
): Promise<Removal> {
  const { before, after } = change;
  const offeredSizes = new KeyTable();
  const { snapshot } = after.notification;
  await eachObject(after.pathOf(snapshot), snapshot.uri, setup.stop, (uri, body) => {
    offeredSizes.set(uri, body.length);
  });
  const points = new Map<string, ReturnType<typeof emptyPoint>>();
  let [totalObjects, removed, weight] = [0, 0, 0];
  const look = (uri: string, body: Buffer) => {
    const size = offeredSizes.get(uri);
    const point = points.get(pointOf(uri)) ?? emptyPoint();
    // Once the weight is large, more objects need not be read.
    const weighs = size === undefined && weight <= offeredSizes.size ? countPayloads(uri, body) : 1;
    totalObjects += 1;
    point.objects += 1;
    point.hasManifest ||= isManifest(uri);
    if (size === undefined) {
      removed += 1;
      point.weight += weighs;
      weight += weighs;
    } else {
      point.kept += 1;
      if (uri.endsWith('.roa')) weight += estimateLostPayloads(body.length - size);
    }
    points.set(pointOf(uri), point);
  };
  const served = before.pathOf(before.notification.snapshot);
  await tryReadServed(setup, () => eachObject(served, served, setup.stop, look));
  const vanishedPoints = [...points].filter(([, point]) => point.hasManifest && point.kept === 0);
  const isWhole = vanishedPoints.some(([, point]) => point.weight >= least);
  const lost = countsPayloads ? weight : removed;
  const isLarge = isWhole || (lost >= least && lost * 100 > totalObjects * percent);
  if (!isLarge) return { of: totalObjects, removed, points: [] };
  const sizes = new Map(vanishedPoints.map(([uri, { objects }]) => [uri, objects]));
  return {
    of: totalObjects,
    removed,
    ...(await comparePayloads(setup, change, offeredSizes, sizes, least)),
  };
}

/** Counts of the objects in one directory. */
const emptyPoint = () => ({ objects: 0, kept: 0, weight: 0, hasManifest: false });

const countPayloads = (uri: string, body: Buffer): number =>
  readPayloads(uri, Buffer.from(body.toString('latin1'), 'base64'))?.keys.length ?? 1;

const estimateLostPayloads = (fewerChars: number): number =>
  fewerChars <= roaSlackChars ? 0 : Math.ceil(fewerChars / minPayloadChars);

/** Reads the served files. Their faults must not prevent an update that may repair them. */
export async function tryReadServed<T>({ log }: Setup, read: () => Promise<T>) {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof KrillsyncError)) throw error;
    log.warn(`cannot find all that the update removes: ${error.message}`);
    return undefined;
  }
}

/**
 * Finds what relying parties lose, whatever the names and places of the objects are. ROA payloads
 * are compared one by one. Any other object is lost if no other object has the same content.
 *
 * @param vanishedPoints publication points that lose all their names, with their number of objects.
 * @param least publication points with fewer objects and payloads are not reported.
 */
async function comparePayloads(
  setup: Setup,
  { before, after }: Change,
  offeredSizes: KeyTable,
  vanishedPoints: ReadonlyMap<string, number>,
  least: number,
): Promise<Pick<Removal, 'points' | 'losses'>> {
  const offeredPayloads = new KeyTable();
  await after.scanSnapshot(
    payloadSink((_, payloads) => {
      for (const key of payloads?.keys ?? []) offeredPayloads.set(key);
    }),
  );
  const countedPayloads = new KeyTable();
  const losses = new Map<string, { lost: number; of: number }>();
  const points = new Map([...vanishedPoints.keys()].map((uri) => [uri, { lost: 0, kept: 0 }]));
  const lossCounter = payloadSink((uri, payloads) => {
    const what = payloads?.what ?? 'other objects';
    const isReplaced = what !== 'ROA payloads' && offeredSizes.has(uri);
    const loss = losses.get(what) ?? { lost: 0, of: 0 };
    const point = points.get(pointOf(uri));
    for (const key of payloads?.keys ?? [uri]) {
      const isKept = isReplaced || offeredPayloads.has(key);
      if (point) point[isKept ? 'kept' : 'lost'] += 1;
      if (!countedPayloads.set(key)) continue;
      loss.of += 1;
      loss.lost += Number(!isKept);
    }
    losses.set(what, loss);
  });
  await tryReadServed(setup, () => before.scanSnapshot(lossCounter));
  const lostPoints = [...points].filter(
    ([uri, { lost, kept }]) =>
      lost > 0 && kept === 0 && Math.max(lost, vanishedPoints.get(uri) ?? 0) >= least,
  );
  return {
    points: lostPoints.map(([uri]) => uri).toSorted(),
    losses: [...losses].map(([what, loss]): Loss => ({ what, ...loss })),
  };
}

/** Leaves out manifests and CRLs. They have other names after a CA has changed its key. */
const payloadSink = (visit: (uri: string, payloads: Payloads | undefined) => void): ObjectSink => ({
  publish: ({ text: uri }, content) => {
    if (!/\.(mft|crl)$/.test(uri)) visit(uri, readPayloads(uri, content));
  },
  withdraw() {},
});
