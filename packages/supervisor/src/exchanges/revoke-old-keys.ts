/*
 * After "keyroll activate", the patched Krill delays the revocation of the old key. This file ends that
 * delay.
 *
 * Invariant: the old key is revoked only after the repository has accepted the new key's objects, and,
 * if it is our own repository, each node that answers has served them for the notification's cache
 * time. What is not known counts as not served. Krill stores the wait and enforces its limit. So a new
 * supervisor only has to restart its timers.
 */
import {
  type Fault,
  fault,
  minuteMs,
  type RepositoryVersion,
  type ServedVersions,
  servedVersionsSchema,
  timeText,
} from '@krillmanager/core';
import { monotonicMs } from '@krillmanager/host';
import type { KrillApi, RevocationWait } from '@krillmanager/krill-api';
import type { KrillPaths } from '../paths.ts';
import { readVolumeRecord } from '../records.ts';

/** The `max-age` of our notification. The rsync tree follows sooner. */
const cacheMs = minuteMs;
/** We cannot see when a third party serves what it has accepted. */
const thirdPartyMs = 10 * minuteMs;
/** The agent repeats its report every 10 s, unless its loop waits. */
const reportValidMs = 2 * minuteMs;
const longWaitMs = 15 * minuteMs;

interface Krill {
  readonly api: Pick<KrillApi, 'revocationWaits' | 'revokeOldKey'>;
  readonly paths: Pick<KrillPaths, 'served'>;
  /** The rsync URI of the cluster's repository; null if it has none. */
  readonly repository: string | null;
  readonly log: (line: string) => void;
}

interface Progress {
  /** A version of our repository that has the new key's objects. */
  version?: RepositoryVersion | null;
  /** Since when all nodes serve that version, by the monotonic clock. */
  servedAtMs?: number | undefined;
}

/** @returns a function to call regularly, which gives the remaining waits for `status` */
export function oldKeyRevoker({ api, paths, repository, log }: Krill, nowMs = monotonicMs) {
  let progressById = new Map<string, Progress>();
  const idOf = ({ ca, since }: RevocationWait): string => `${ca} ${since}`;

  const whyWait = (
    wait: RevocationWait,
    latestVersion: RepositoryVersion | null,
    servedVersions: ServedVersions | null,
  ): string | null => {
    if (!wait.accepted) return "the repository has not accepted the new key's objects";
    const progress = progressById.get(idOf(wait)) ?? {};
    const isOwn = repository !== null && wait.sia_base.startsWith(repository);
    // Keep the first version seen in each session: the nodes of a busy repository never serve its latest serial.
    if (progress.version?.session !== latestVersion?.session) progress.version = latestVersion;
    const reason = isOwn ? whyUnserved(progress.version, servedVersions) : null;
    progress.servedAtMs = reason === null ? (progress.servedAtMs ?? nowMs()) : undefined;
    if (progress.servedAtMs === undefined) return reason;
    const isCached = nowMs() - progress.servedAtMs < (isOwn ? cacheMs : thirdPartyMs);
    return isCached ? "caches may still have the old key's objects" : null;
  };

  return async (): Promise<{ faults: Fault[]; notes: string[] }> => {
    const { waits, version } = await api.revocationWaits();
    const servedVersions = await readVolumeRecord(paths.served, servedVersionsSchema).catch(
      () => null,
    );
    progressById = new Map(waits.map(idOf).map((id) => [id, progressById.get(id) ?? {}]));
    const oldestFirst = waits.toSorted((a, b) => Date.parse(a.since) - Date.parse(b.since));
    const byReason = Map.groupBy(oldestFirst, (wait) => whyWait(wait, version, servedVersions));
    for (const { ca } of byReason.get(null) ?? []) {
      await api.revokeOldKey(ca);
      log(`CA ${ca} has its old key revoked, because the new key's objects are published`);
    }
    return describeWaits(byReason);
  };
}

function whyUnserved(
  version: Progress['version'],
  servedVersions: ServedVersions | null,
): string | null {
  if (!version || !servedVersions?.nodes.length) return 'it is not known what the nodes serve';
  if (Math.abs(Date.now() - servedVersions.atMs) > reportValidMs)
    return "it is not known what the nodes serve, because the agent on Krill's node has stopped reporting it";
  const laggingNodes = servedVersions.nodes
    .filter(({ session, serial }) => session !== version.session || serial < version.serial)
    .map(({ ip }) => ip);
  if (laggingNodes.length === 0) return null;
  return `the new key's objects are held or not served yet on ${laggingNodes.join(', ')}`;
}

function describeWaits(byReason: ReadonlyMap<string | null, readonly RevocationWait[]>) {
  const faults: Fault[] = [];
  const notes: string[] = [];
  for (const [reason, [oldest, ...others]] of byReason) {
    if (reason === null || oldest === undefined) continue;
    const { ca, since, until } = oldest;
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
    const what = `Krill's CA ${ca}${more} keeps its old key until ${timeText(Date.parse(until))} at the latest: ${reason}`;
    const remedy = `repair that, or run "krillmanager revoke-old-key ${ca}", which may invalidate its ROAs`;
    if (Date.now() - Date.parse(since) < longWaitMs) notes.push(what);
    else faults.push(fault('revocation-waits', what, remedy));
  }
  return { faults, notes };
}
