/**
 * Counts the payloads (VRPs, ASPAs, router keys and CA certificates) that relying parties would
 * lose if the offered snapshot replaced the served one, and the new valid ones that are waiting. A
 * point is a publication point: the directory of one CA.
 *
 * Invariant: a removed payload is no loss if it is already invalid, if a new valid ROA authorises
 * its prefix, or if a third party has withdrawn it.
 */

import { type HeldLoss, type HoldReview, publisherAt } from '@krillmanager/core';
import { exceedsShare } from '@krillmanager/rrdp/changes/hold-rule';
import { directoryOf } from '../fetch/published-files.ts';
import { replacementTest } from '../origin-validation.ts';
import { parseRoaText, publishedRoa } from '../roa-text.ts';
import {
  lostObjects,
  type PublishedObject,
  roaPayloads,
  type Snapshot,
  type ValidityContext,
  validityTest,
} from '../snapshot-payloads.ts';

export interface LossContext extends ValidityContext {
  /**
   * Losing `least` payloads or more is harmful if they exceed `percent` of all payloads, or if a
   * whole CA disappears with them. With `emptiedCas`, also if an own CA keeps none of its VRPs.
   */
  readonly limits: {
    readonly percent: number;
    readonly least: number;
    readonly emptiedCas?: boolean | undefined;
  };
  /** The publishers that are known not to be the operator's own. */
  readonly foreignPublishers?: ReadonlySet<string>;
  /** The URIs of the objects that third parties have withdrawn or replaced themselves. */
  readonly withdrawnUris: ReadonlySet<string>;
  readonly publisherNames?: ReadonlySet<string>;
}

const maxReportedPoints = 100;

/** An object's `what` is the kind of its payloads, such as "ROA payloads" or "ASPAs". */
const payloadsOf = (objects: readonly PublishedObject[], kind?: string): ReadonlySet<string> =>
  new Set(
    objects.flatMap(({ what, payloads }) => (kind === undefined || what === kind ? payloads : [])),
  );

export function comparePayloads(
  served: Snapshot,
  offered: Snapshot,
  { limits, withdrawnUris, publisherNames = new Set(), foreignPublishers, ...context }: LossContext,
) {
  const validServed = served.objects.filter(validityTest(served, context));
  const validOffered = offered.objects.filter(validityTest(offered, context));
  const newVrps = payloadsOf(validOffered, roaPayloads).difference(payloadsOf(served.objects));
  const protectedObjects = validServed.filter(({ uri }) => !withdrawnUris.has(uri));
  const objectsWithLosses = withoutReplacedVrps(lostObjects(protectedObjects, offered), newVrps);
  const losses = countLossesByKind(served, objectsWithLosses);
  const publisherOf = publisherFinder(context.uri, publisherNames);
  const lossesByPublisher = Map.groupBy(objectsWithLosses, publisherOf);
  const ownLosses = [...lossesByPublisher].filter(([name]) => !foreignPublishers?.has(name));
  const points = [
    ...new Set([
      ...findLostPoints(vanishedPoints(served, offered), objectsWithLosses, limits.least),
      ...(limits.emptiedCas
        ? findEmptiedPoints(ownLosses, [served, offered], publisherOf, limits.least)
        : []),
    ]),
  ];
  const [example] = payloadsOf(objectsWithLosses, roaPayloads);
  // `exceedsShare` judges by `losses`. The counts of files only complete the type.
  const removal = { of: served.names.size, removed: objectsWithLosses.length, points, losses };
  const review: HoldReview = {
    isHarmless: points.length === 0 && !exceedsShare(removal, limits),
    losses,
    points: points.toSorted().slice(0, maxReportedPoints),
    publishers: rankPublishers(lossesByPublisher),
    example: example === undefined ? null : publishedRoa(example),
    waiting: payloadsOf(validOffered).difference(payloadsOf(validServed)).size,
  };
  return { review, objectsWithLosses };
}

/** A publisher that is no longer listed is known by its directory. */
const publisherFinder =
  (base: string, names: ReadonlySet<string>) =>
  ({ uri }: PublishedObject): string =>
    publisherAt(uri, base, names) ??
    /^[-\w]{1,255}(?=\/)/.exec(uri.slice(base.length))?.[0] ??
    'ta';

type PublisherLosses = readonly [name: string, objectsWithLosses: readonly PublishedObject[]];

function rankPublishers(losses: Iterable<PublisherLosses>) {
  return [...losses]
    .map(([name, itsObjects]) => ({ name, loss: payloadsOf(itsObjects).size }))
    .toSorted((a, b) => b.loss - a.loss)
    .slice(0, maxReportedPoints)
    .map(({ name }) => name);
}

function countLossesByKind(served: Snapshot, objectsWithLosses: readonly PublishedObject[]) {
  const payloadKinds = new Set(served.objects.map(({ what }) => what));
  return [...payloadKinds].map(
    (what): HeldLoss => ({
      what,
      lost: payloadsOf(objectsWithLosses, what).size,
      of: payloadsOf(served.objects, what).size,
    }),
  );
}

/** The vanished points that lose enough to count as the loss of a whole CA. */
function findLostPoints(
  vanishedUris: ReadonlySet<string>,
  objectsWithLosses: readonly PublishedObject[],
  minLoss: number,
) {
  return [...Map.groupBy(objectsWithLosses, ({ uri }) => directoryOf(uri))]
    .filter(([point, objects]) => vanishedUris.has(point) && payloadsOf(objects).size >= minLoss)
    .map(([point]) => point);
}

/**
 * The points of the publishers that keep none of their VRPs, and lose enough. A publisher is judged
 * as a whole, because a CA has one point for each resource class.
 */
function findEmptiedPoints(
  losses: readonly PublisherLosses[],
  snapshots: readonly [served: Snapshot, offered: Snapshot],
  publisherOf: (object: PublishedObject) => string,
  minLoss: number,
) {
  const [served, offered] = snapshots.map(({ objects }) => Map.groupBy(objects, publisherOf));
  const vrpsOf = (objects: readonly PublishedObject[] = []) => payloadsOf(objects, roaPayloads);
  return losses
    .filter(([, objects]) => vrpsOf(objects).size >= minLoss)
    .filter(([name]) => vrpsOf(served?.get(name)).isDisjointFrom(vrpsOf(offered?.get(name))))
    .flatMap(([, objects]) => objects.filter(({ what }) => what === roaPayloads))
    .map(({ uri }) => directoryOf(uri));
}

/** Drops the lost VRPs that a new one replaces, and the objects that then lose nothing. */
function withoutReplacedVrps(objects: readonly PublishedObject[], newVrps: ReadonlySet<string>) {
  if (newVrps.size === 0) return objects;
  const vrpOf = (key: string) => parseRoaText(publishedRoa(key));
  const isReplaced = replacementTest([...newVrps].map(vrpOf));
  return objects
    .map((object) =>
      object.what === roaPayloads
        ? { ...object, payloads: object.payloads.filter((key) => !isReplaced(vrpOf(key))) }
        : object,
    )
    .filter(({ payloads }) => payloads.length > 0);
}

/** The publication points of which no file name is left. */
function vanishedPoints(served: Snapshot, offered: Snapshot) {
  const manifests = [...served.names].filter((uri) => uri.endsWith('.mft'));
  const survivingUris = [...served.names.intersection(offered.names)];
  return new Set(manifests.map(directoryOf)).difference(new Set(survivingUris.map(directoryOf)));
}
