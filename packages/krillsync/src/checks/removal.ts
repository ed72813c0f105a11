/**
 * Measures what an update removes, so that krillsync can hold one that removes too much.
 * - `before` is the served version, and `after` is the version that the source offers.
 * - A payload is what relying parties get from an object: a VRP, an ASPA, a router key or a CA
 *   certificate.
 * - A point is a publication point: the directory of one CA.
 * - A removal is large if it loses more than `rule.percent` of all items (URIs or payloads), or a
 *   whole point. In both cases, it must lose `rule.least` items or more.
 *
 * There are three stages, each more expensive than the last: read the deltas, compare the URIs of
 * both snapshots, and compare their payloads. The first two stop early if the removal is small.
 *
 * Invariant: only the comparison of payloads reports a large removal. So objects that merely move
 * to other URIs, as in a key rollover, are not lost.
 */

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
 * @returns how many URIs are `removed`, out `of` all served ones. Only stage 3 fills in the lost
 *   `points`, and the `losses` for each kind of payload.
 */
export async function findRemoval(
  setup: Setup,
  change: Change,
  rule: RemovalRule,
): Promise<Removal> {
  const { before } = change;
  const { namesFreeBytes: smallSnapshotBytes } = { ...sourceLimits, ...setup.limits };
  const isSmallSnapshot =
    statSync(before.pathOf(before.notification.snapshot)).size < smallSnapshotBytes;
  // A small snapshot is cheap to compare, so the shortcut through the deltas is not needed.
  if (isSmallSnapshot) return compareSnapshots(setup, change, rule, 'payloads');
  const smallRemoval = await findSmallRemovalByDeltas(setup, change, rule);
  return smallRemoval ?? compareSnapshots(setup, change, rule, 'uris');
}

/** Stage 1. Returns undefined unless the deltas prove that the removal is small. */
async function findSmallRemovalByDeltas(setup: Setup, change: Change, rule: RemovalRule) {
  const { before, after } = change;
  const [served, offered] = [before.notification, after.notification];
  const plan = planUpdate(served, offered);
  const deltas = chainFrom(served, offered);
  // Deltas are not trusted after a session reset, or if the source has rewritten its history.
  if (plan.do !== 'update' || !plan.trustsDeltas || !deltas?.length) return undefined;
  const withdrawnUris = new Set<string>();
  let netGrowth = 0;
  for (const delta of deltas) {
    await after.scanDelta(delta, {
      publish: ({ text: uri }, _content, replacedHash) => {
        withdrawnUris.delete(uri);
        if (replacedHash === undefined) netGrowth += 1;
      },
      withdraw: ({ text: uri }) => {
        withdrawnUris.add(uri);
        netGrowth -= 1;
      },
    });
  }
  // A withdrawn manifest may mean that a whole CA disappears.
  if ([...withdrawnUris].some(isManifest)) return undefined;
  const totalObjects = await countObjects(setup, change, before);
  // Deltas can be wrong, so they count only if they explain the change in the number of objects.
  if (totalObjects + netGrowth !== (await countObjects(setup, change, after))) return undefined;
  const removal = { of: totalObjects, removed: withdrawnUris.size, points: [] };
  return exceedsShare(removal, rule) ? undefined : removal;
}

/**
 * A snapshot's objects are usually counted during its download. The number is then in its record:
 * in `staged` if this update has fetched it, or in `state` if an earlier one has.
 */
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
 * Stage 2. Estimates the loss from the URIs that disappear and the ROAs that shrink. If the
 * estimate is large, it continues with stage 3.
 * @param lossUnit what to count as lost when estimating the share. Large snapshots use 'uris', the
 *   same measure as in stage 1. That ignores ROAs that only shrink.
 * @throws KrillsyncError if the offered snapshot is invalid.
 */
async function compareSnapshots(
  setup: Setup,
  change: Change,
  { least, percent }: RemovalRule,
  lossUnit: 'payloads' | 'uris',
): Promise<Removal> {
  const offeredSizeByUri = await readSizeByUri(setup, change.after);
  const { counts, lostPayloads, vanishedPoints } = await estimateLoss(
    setup,
    change.before,
    offeredSizeByUri,
  );
  const losesWholeCa = [...vanishedPoints.values()].some((point) => point.lostPayloads >= least);
  const loss = lossUnit === 'payloads' ? lostPayloads : counts.removed;
  // The total of payloads is unknown without parsing all objects, so the object count stands in.
  const losesLargeShare = loss >= least && loss * 100 > counts.of * percent;
  if (!losesWholeCa && !losesLargeShare) return { ...counts, points: [] };
  return {
    ...counts,
    ...(await comparePayloads(setup, change, offeredSizeByUri, vanishedPoints, least)),
  };
}

/** The size of each object, in characters of base64. */
async function readSizeByUri({ stop }: Setup, files: VersionFiles): Promise<KeyTable> {
  const sizeByUri = new KeyTable();
  const { snapshot } = files.notification;
  await eachObject(files.pathOf(snapshot), snapshot.uri, stop, (uri, body) => {
    sizeByUri.set(uri, body.length);
  });
  return sizeByUri;
}

async function estimateLoss(setup: Setup, before: VersionFiles, offeredSizeByUri: KeyTable) {
  const points = new Map<string, ReturnType<typeof emptyPoint>>();
  const offeredObjects = offeredSizeByUri.size;
  const counts = { of: 0, removed: 0 };
  let lostPayloads = 0;
  const countServedObject = (uri: string, body: Buffer) => {
    const offeredSize = offeredSizeByUri.get(uri);
    const point = points.get(pointOf(uri)) ?? emptyPoint();
    counts.of += 1;
    point.objects += 1;
    point.hasManifest ||= isManifest(uri);
    if (offeredSize === undefined) {
      // Parsing is slow, and a loss that is already large needs no exact estimate.
      const isLossAlreadyLarge = lostPayloads > offeredObjects;
      const payloads = isLossAlreadyLarge ? 1 : countPayloads(uri, body);
      counts.removed += 1;
      point.lostPayloads += payloads;
      lostPayloads += payloads;
    } else {
      point.keptObjects += 1;
      if (uri.endsWith('.roa')) lostPayloads += estimateLostPayloads(body.length - offeredSize);
    }
    points.set(pointOf(uri), point);
  };
  const servedPath = before.pathOf(before.notification.snapshot);
  await tryReadServed(setup, () =>
    eachObject(servedPath, servedPath, setup.stop, countServedObject),
  );
  const vanishedPoints = new Map(
    [...points].filter(([, point]) => point.hasManifest && point.keptObjects === 0),
  );
  return { counts, lostPayloads, vanishedPoints };
}

const emptyPoint = () => ({ objects: 0, keptObjects: 0, lostPayloads: 0, hasManifest: false });

/** An object whose payloads cannot be read counts as one. */
const countPayloads = (uri: string, body: Buffer): number =>
  readPayloads(uri, Buffer.from(body.toString('latin1'), 'base64'))?.keys.length ?? 1;

/** The most payloads that a ROA can have lost, if its base64 has shrunk by this many characters. */
const estimateLostPayloads = (fewerChars: number): number =>
  fewerChars <= roaSlackChars ? 0 : Math.ceil(fewerChars / minPayloadChars);

/**
 * Only logs an error in the served files, because it must not block an update that may repair them.
 */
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
 * Stage 3. Finds the served payloads that no offered object has. A ROA's payloads are compared one
 * by one. Any other object is lost only if both its URI and its payload disappear.
 * @param vanishedPoints the points that lose all their URIs, with their number of objects.
 * @param least points with fewer objects and fewer payloads than this are not reported.
 */
async function comparePayloads(
  setup: Setup,
  { before, after }: Change,
  offeredSizeByUri: KeyTable,
  vanishedPoints: ReadonlyMap<string, { readonly objects: number }>,
  least: number,
): Promise<Pick<Removal, 'points' | 'losses'>> {
  const offeredPayloads = await readPayloadKeys(after);
  const { count, losses, points } = lossCounter([...vanishedPoints.keys()]);
  const servedSink = payloadSink((uri, payloads) => {
    const what = payloads?.what ?? 'other objects';
    const isReplaced = what !== 'ROA payloads' && offeredSizeByUri.has(uri);
    // An object without readable payloads counts as one payload, which its URI identifies.
    const keys = payloads?.keys ?? [uri];
    count(uri, what, keys, (key) => isReplaced || offeredPayloads.has(key));
  });
  await tryReadServed(setup, () => before.scanSnapshot(servedSink));
  const lostPoints = [...points].filter(([uri, { lost, kept }]) => {
    const losesAllPayloads = lost > 0 && kept === 0;
    const objectCount = vanishedPoints.get(uri)?.objects ?? 0;
    return losesAllPayloads && (lost >= least || objectCount >= least);
  });
  return {
    points: lostPoints.map(([uri]) => uri).toSorted(),
    losses: [...losses].map(([what, loss]): Loss => ({ what, ...loss })),
  };
}

async function readPayloadKeys(files: VersionFiles): Promise<KeyTable> {
  const keys = new KeyTable();
  await files.scanSnapshot(
    payloadSink((_, payloads) => {
      for (const key of payloads?.keys ?? []) keys.set(key);
    }),
  );
  return keys;
}

/** `losses` counts distinct payloads by kind. `points` counts all those in the given points. */
function lossCounter(pointUris: readonly string[]) {
  const countedPayloads = new KeyTable();
  const losses = new Map<string, { lost: number; of: number }>();
  const points = new Map(pointUris.map((uri) => [uri, { lost: 0, kept: 0 }]));
  const count = (
    uri: string,
    what: string,
    keys: readonly string[],
    isKept: (key: string) => boolean,
  ): void => {
    const loss = losses.get(what) ?? { lost: 0, of: 0 };
    const point = points.get(pointOf(uri));
    for (const key of keys) {
      const outcome = isKept(key) ? 'kept' : 'lost';
      if (point) point[outcome] += 1;
      const isFirstOccurrence = countedPayloads.set(key);
      if (!isFirstOccurrence) continue;
      loss.of += 1;
      if (outcome === 'lost') loss.lost += 1;
    }
    losses.set(what, loss);
  };
  return { count, losses, points };
}

/** Leaves out manifests and CRLs. They have other names after a CA has changed its key. */
const payloadSink = (visit: (uri: string, payloads: Payloads | undefined) => void): ObjectSink => ({
  publish: ({ text: uri }, content) => {
    if (!/\.(mft|crl)$/.test(uri)) visit(uri, readPayloads(uri, content));
  },
  withdraw() {},
});
