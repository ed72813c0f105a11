// Finds the objects for which validators refuse the whole snapshot, and chooses the URIs (targets) that
// Krill must delete.
//
// Invariant: no target covers an object of another publisher.
import { publisherAt } from '@krillmanager/core';
import {
  clashTest,
  directoryOf,
  objectMaxBytes,
  objectWarningBytes,
  whyRefused,
} from '@krillmanager/core/validator-limits';
import type { SnapshotObject } from '@krillmanager/krill-data';

/** The objects of one publisher for which validators refuse the snapshot. */
export interface RefusedObjects {
  readonly publisher: string;
  /** The first refused object, and why it is refused. */
  readonly uri: string;
  readonly why: string;
  readonly count: number;
  /** What Krill has to delete: URIs of objects, or of directories. None if that would harm others. */
  readonly targets: readonly string[];
  /** All objects that are deleted with the targets. */
  readonly lost: readonly SnapshotObject[];
  /** The number of all its objects, and their size as in Krill's statistics. */
  readonly objects: number;
  readonly size: number;
}

/**
 * Krill writes its whole repository for each deletion. With more targets than this, their common
 * directory is deleted.
 */
const targetsMaxCount = 20;
/** The list of a snapshot's objects cuts off long URIs, but keeps at least this many characters. */
const knownUriLength = 2048;

/**
 * @param base the rsync URI of the repository
 * @param publishers their handles, which are their directories below `base`
 * @param anchorUris the objects of a publisher named "ta", which can write into all directories
 */
export function findRefused(
  objects: readonly SnapshotObject[],
  base: string,
  publishers: ReadonlySet<string>,
  maxUriLength?: number,
  anchorUris: ReadonlySet<string> = new Set(),
): readonly RefusedObjects[] {
  const clashesWithAny = clashTest(objects.map(({ uri }) => directoryOf(uri)));
  // If "ta" uses the name of another publisher's file for a directory, "ta" has to give way.
  const otherUris = new Set(anchorUris.size > 0 ? objects.map(({ uri }) => uri) : []).difference(
    anchorUris,
  );
  const clashesWithOthers =
    anchorUris.size > 0 ? clashTest([...otherUris].map(directoryOf)) : clashesWithAny;
  const whyClashing = (uri: string): string | undefined => {
    const isOfAnchor = anchorUris.has(uri);
    if (
      isOfAnchor &&
      [...uri.matchAll(/\//g)].some(({ index }) => otherUris.has(uri.slice(0, index)))
    )
      return "is below another publisher's file";
    return (isOfAnchor ? clashesWithAny : clashesWithOthers)(uri)
      ? 'has the name of a directory'
      : undefined;
  };
  const seenUris = new Set<string>();
  const duplicateUris = new Set<string>();
  for (const { uri } of objects) {
    if (uri.length <= knownUriLength) (seenUris.has(uri) ? duplicateUris : seenUris).add(uri);
  }
  const reasonOf = ({ uri, bytes }: SnapshotObject): string | undefined => {
    if (duplicateUris.has(uri)) return 'is also published by a publisher above it';
    return whyRefused(uri, bytes, maxUriLength) ?? whyClashing(uri);
  };
  const offenders = objects.filter((object) => reasonOf(object) !== undefined);
  if (offenders.length === 0) return [];

  const ownerOf = ({ uri }: SnapshotObject): string =>
    anchorUris.has(uri) ? 'ta' : (publisherAt(uri, base, publishers) ?? 'ta');
  const objectsByOwner = Map.groupBy(objects, ownerOf);
  const nestedHandles = [...publishers].filter((handle) => handle.includes('/'));
  // If the repository's own URI is refused, no removal helps.
  const isBaseRefused = whyRefused(`${base}a.roa`, 1000, maxUriLength) !== undefined;
  return [...Map.groupBy(offenders, ownerOf)].map(([publisher, badObjects]): RefusedObjects => {
    const ownObjects = objectsByOwner.get(publisher) ?? [];
    const objectsAt = (target: string) =>
      ownObjects.filter(({ uri }) =>
        isDirectory(target) ? uri.startsWith(target) : uri === target,
      );
    const innerHandles =
      publisher === 'ta'
        ? [...publishers].filter((other) => other !== 'ta')
        : nestedHandles.filter((other) => other.startsWith(`${publisher}/`));
    // Shared: the base or above, another publisher's directory, or one that contains another's directory or files.
    const isSharedDirectory = (target: string): boolean =>
      isDirectory(target) &&
      (target.length <= base.length ||
        (publisherAt(target, base, publishers) ?? 'ta') !== publisher ||
        innerHandles.some((other) => `${other}/`.startsWith(target.slice(base.length))) ||
        (publisher !== 'ta' && [...anchorUris].some((uri) => uri.startsWith(target))));
    // Krill deletes by URI, whoever has published it.
    const isSafeToDelete = (target: string): boolean =>
      !isBaseRefused &&
      publishers.has(publisher) &&
      !isSharedDirectory(target) &&
      !objectsAt(target).some(({ uri }) => duplicateUris.has(uri));
    const singleTargets = [
      ...new Set(
        badObjects.map(({ uri }) => (isSharedDirectory(targetOf(uri)) ? uri : targetOf(uri))),
      ),
    ];
    const commonTarget =
      singleTargets.length > targetsMaxCount
        ? [commonDirectory(singleTargets)].filter(isSafeToDelete)
        : [];
    const targets =
      commonTarget.length > 0
        ? commonTarget
        : singleTargets.slice(0, targetsMaxCount).filter(isSafeToDelete);
    const [first] = badObjects as [SnapshotObject];
    return {
      publisher,
      uri: first.uri,
      why: reasonOf(first) ?? '',
      count: badObjects.length,
      targets,
      lost: [...new Set(targets.flatMap(objectsAt))],
      objects: ownObjects.length,
      size: ownObjects.reduce((sum, { bytes }) => sum + 3 * Math.ceil(bytes / 3), 0),
    };
  });
}

export interface LargeObject extends Pick<SnapshotObject, 'uri' | 'bytes'> {
  readonly publisher: string;
}

/** For each publisher, its largest object that is near the limit. The largest comes first. */
export function findLarge(
  objects: readonly SnapshotObject[],
  base: string,
  publishers: ReadonlySet<string>,
): readonly LargeObject[] {
  const largeObjects = objects
    .filter(({ bytes }) => bytes >= objectWarningBytes && bytes <= objectMaxBytes)
    .toSorted((a, b) => b.bytes - a.bytes);
  const largestByPublisher = new Map<string, LargeObject>();
  for (const { uri, bytes } of largeObjects) {
    const publisher = publisherAt(uri, base, publishers) ?? 'ta';
    largestByPublisher.getOrInsert(publisher, { uri, bytes, publisher });
  }
  return [...largestByPublisher.values()];
}

const isDirectory = (uri: string): boolean => uri.endsWith('/');

/** The URI to delete: its hidden directory ("/.x/"), as all in there is refused; a directory if the URI is cut off. */
function targetOf(uri: string): string {
  const target = /^.*?\/\.[^/]*\//.exec(uri)?.[0] ?? uri;
  return target.length > 2 * knownUriLength ? directoryOf(target.slice(0, knownUriLength)) : target;
}

const commonDirectory = (uris: readonly string[]): string =>
  uris.map(directoryOf).reduce((common, each) => {
    let directory = common;
    while (!each.startsWith(directory)) directory = directoryOf(directory.slice(0, -1));
    return directory;
  });
