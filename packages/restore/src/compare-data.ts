import {
  type ClusterSettings,
  count,
  type KrillData,
  messageOf,
  printable,
  type RepositoryUris,
  repositoryUris,
  settingsOfUris,
  timeText,
  type UnpackedData,
  UserError,
  usualSettings,
} from '@krillmanager/core';
import { describeObject, readRepository } from '@krillmanager/krill-data';

/** What a restore changes, for the operator and for programs. */
export interface DataChange {
  /** ISO 8601, UTC */
  readonly madeAt: string;
  /** Objects in the restored repository. */
  readonly objects: number;
  /** How many of them are not published now. */
  readonly added: number;
  /** How many published objects disappear. */
  readonly removed: number;
  /** The URIs of these objects, sorted. */
  readonly addedObjects: readonly string[];
  readonly removedObjects: readonly string[];
  /** Why the current data cannot be read. Then it counts as empty. */
  readonly unreadable?: string;
}

/**
 * Compares restored data with the current data of the cluster.
 * @throws UserError if this cluster cannot take the data
 */
export async function compareData(
  { data, madeAtMs }: UnpackedData,
  settings: ClusterSettings,
  { publishedObjects }: Pick<KrillData, 'publishedObjects'>,
): Promise<DataChange> {
  const restored = await readRepository(data);
  refuseOtherNames(restored, settings);
  // A running Krill may replace its files at any moment, so a failed reading is repeated. Damaged data
  // is a reason for a restore, so it must not prevent one.
  const objectsOrError = await publishedObjects().catch(publishedObjects).catch(messageOf);
  const isUnreadable = typeof objectsOrError === 'string';
  const current = isUnreadable ? new Set<string>() : objectsOrError;
  const objects = restored?.objects ?? new Set<string>();
  const addedObjects = [...objects.difference(current)].sort();
  const removedObjects = [...current.difference(objects)].sort();
  return {
    madeAt: new Date(madeAtMs).toISOString(),
    objects: objects.size,
    added: addedObjects.length,
    removed: removedObjects.length,
    addedObjects,
    removedObjects,
    ...(isUnreadable && { unreadable: objectsOrError }),
  };
}

export function describeChange(change: DataChange): string[] {
  const { madeAt, objects, added, removed, unreadable } = change;
  const state = `Krill gets the state of ${timeText(Date.parse(madeAt))}; all later changes are lost`;
  if (unreadable !== undefined) {
    return [
      state,
      `it publishes ${count(objects, 'object')}; others may disappear, but the present data cannot be read: ${unreadable}`,
    ];
  }
  return [
    state,
    `it publishes ${count(objects, 'object')}: ${added} come back, and ${removed} that are published now disappear`,
    ...listObjects('+', change.addedObjects),
    ...listObjects('-', change.removedObjects),
  ];
}

/** A longer list would push the confirmation prompt off the screen. */
const shownObjects = 8;

function listObjects(sign: '+' | '-', uris: readonly string[]): string[] {
  const lines = uris.slice(0, shownObjects).map((uri) => printable(describeObject(uri)));
  const more = uris.length - lines.length;
  if (more > 0) lines.push(`and ${more} more; --dry-run --json lists all`);
  return lines.map((line) => `  ${sign} ${line}`);
}

/** Certificates contain the names of their repository, so it cannot move to others. */
export function refuseOtherNames(
  restored: { readonly rrdp: string; readonly rsync: string } | null,
  settings: ClusterSettings,
): void {
  if ((restored === null) !== (settings.krill.mode === 'third-party')) {
    throw new UserError(
      restored === null
        ? 'this Krill publishes in the repository of a third party, and the cluster in its own'
        : 'this Krill has its own repository, and the cluster publishes in that of a third party',
      { hint: 'restore it in a cluster with the other krill.mode' },
    );
  }
  if (restored === null) return;
  const own = repositoryUris(settings);
  if (restored.rrdp === own.rrdp && restored.rsync === own.rsync) return;
  throw new UserError(
    `the data belongs to the repository ${restored.rrdp} and ${restored.rsync}, and this cluster serves ${own.rrdp} and ${own.rsync}`,
    { hint: `form the cluster with the domains of that repository${keysFor(restored)}` },
  );
}

function keysFor(restored: RepositoryUris): string {
  const keys = Object.entries(settingsOfUris(restored)?.uris ?? {});
  const other = keys.filter(([key, value]) => Reflect.get(usualSettings.uris, key) !== value);
  return other.map(([key, value]) => `, and with uris.${key}: ${value}`).join('');
}
