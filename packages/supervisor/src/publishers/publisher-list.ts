/**
 * Keeps the list of publishers on the volume, for commands, agents and the review of holds.
 *
 * Invariant: no CA of this Krill is listed as remote, not even after its deletion. Krill records a
 * CA's withdrawals like those of a third party, so only this list tells them apart.
 */

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  dayMs,
  isFresh,
  type Publisher,
  type PublisherList,
  parseOrNull,
  publisherAt,
  publisherListEveryMs,
  publisherListSchema,
  type RepositoryVersion,
} from '@krillmanager/core';
import { orWhenMissing, readText, writeDurably } from '@krillmanager/host';
import type { RepositoryStats } from '@krillmanager/krill-api';
import { layout, type SnapshotObject } from '@krillmanager/krill-data';
import type { KrillPaths } from '../paths.ts';
import type { Supervision } from '../supervision.ts';
import { directoryOwners } from './own-publishers.ts';

/** Longer than Krill keeps the record of a withdrawal. */
const retentionMs = 2 * dayMs;

interface Observation {
  readonly version: RepositoryVersion;
  readonly stats: RepositoryStats;
  /** From the snapshot. Krill's statistics leave out those that Krill cannot parse. */
  readonly manifests: readonly SnapshotObject[];
  /**
   * The publishers of this Krill's CAs. They are read after `stats`, so that a new CA is never taken
   * for a remote publisher.
   */
  readonly localNames: ReadonlySet<string>;
  readonly refusals: ReadonlyMap<string, string>;
}

interface Krill extends Pick<Supervision, 'api'> {
  readonly paths: Pick<KrillPaths, 'data' | 'publisherList'>;
}

export function publisherListWriter({ api, paths }: Krill, exitSignal: AbortSignal) {
  let list: PublisherList | null = null;
  /** The mtime of the directory of all CAs. It changes when a CA is added or deleted. */
  let lastCasStamp: number | undefined;

  return async (observation: Observation): Promise<void> => {
    const { version, stats, manifests, localNames, refusals } = observation;
    list ??= parseOrNull(
      await orWhenMissing(null, readText(paths.publisherList)),
      publisherListSchema,
    );
    const nowMs = Date.now();
    const names = new Set(await api.publishers());
    const casStamp = (await orWhenMissing(null, stat(join(paths.data, layout.cas))))?.mtimeMs ?? 0;
    const formerByName = new Map(list?.publishers.map((each) => [each.name, each]));
    const owners = directoryOwners(stats);
    const manifestsByName = Map.groupBy(
      manifests,
      ({ uri }) => publisherAt(uri, stats.rsync_base, owners) ?? 'ta',
    );

    const describe = (name: string): Publisher => {
      const oldEntry = formerByName.get(name);
      const { objects = 0, size: bytes = 0 } = stats.publishers[name] ?? {};
      // An empty publisher may be left from a CA that was deleted before this list saw it.
      const isNoLeftover = objects > 0 || (oldEntry === undefined && casStamp === lastCasStamp);
      return {
        name,
        ...(localNames.has(name)
          ? { origin: 'local' }
          : originWithoutCa(oldEntry, isNoLeftover, nowMs)),
        ...(!names.has(name) && { removedAtMs: oldEntry?.removedAtMs ?? nowMs }),
        objects,
        bytes,
        manifests: summariseManifests(manifestsByName.get(name) ?? [], nowMs),
        refusal: refusals.get(name) ?? null,
      };
    };
    const publishers = [...names.union(formerByName)]
      .toSorted()
      .map(describe)
      .filter(({ removedAtMs = nowMs }) => nowMs - removedAtMs < retentionMs);

    const newList = { ...version, atMs: nowMs, publishers };
    const text = JSON.stringify(newList);
    const isStored =
      list !== null &&
      isFresh(nowMs - list.atMs, publisherListEveryMs) &&
      text === JSON.stringify({ ...list, atMs: nowMs });
    if (!isStored) {
      await writeDurably(paths.publisherList, text, { mode: 0o600, signal: exitSignal });
      list = newList;
    }
    lastCasStamp = casStamp;
  };
}

/** For a publisher that no CA of this Krill uses. That of a deleted CA stays "local" for `retentionMs`. */
function originWithoutCa(
  oldEntry: Publisher | undefined,
  isNoLeftover: boolean,
  nowMs: number,
): Pick<Publisher, 'origin' | 'caDeletedAtMs'> {
  const { origin = 'unknown', caDeletedAtMs = nowMs } = oldEntry ?? {};
  if (origin !== 'local') return { origin: isNoLeftover ? 'remote' : origin };
  return nowMs - caDeletedAtMs < retentionMs ? { origin, caDeletedAtMs } : { origin: 'remote' };
}

function summariseManifests(
  manifests: readonly SnapshotObject[],
  nowMs: number,
): Publisher['manifests'] {
  const times = manifests.flatMap((manifest) => manifest.times ?? []);
  const expiries = times.map(({ nextUpdate }) => 1000 * nextUpdate).toSorted((a, b) => a - b);
  const [expiresAtMs] = expiries;
  if (expiresAtMs === undefined) return null;
  return {
    issuedAtMs: times.reduce((latest, { thisUpdate }) => Math.max(latest, 1000 * thisUpdate), 0),
    expiresAtMs,
    validUntilMs: expiries.find((atMs) => atMs > nowMs) ?? expiries.at(-1) ?? expiresAtMs,
  };
}
