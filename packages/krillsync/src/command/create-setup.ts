import { join } from 'node:path';
import { parseNotification } from '@krillmanager/rrdp/notification';
import { fixedDelay } from '../barrier/barrier.ts';
import { barrierPollMs, httpsPollMs, pollMs } from '../limits.ts';
import { hintNames } from '../poll-hints.ts';
import type { Gate, Setup } from '../setup.ts';
import { withCopy } from '../source/copied-source.ts';
import { directorySource } from '../source/directory-source.ts';
import { hintedSource } from '../source/hinted-source.ts';
import type { Source } from '../source/source.ts';
import { ThreadPool } from '../tree/thread-pool.ts';
import { scriptsGate } from '../update/gate.ts';
import type { Log } from './log.ts';
import type { Options } from './options.ts';

/** Loads rarely used modules only if needed, because a run by cron should be short. */
export async function createSetup(
  options: Options,
  version: string | undefined,
  log: Log,
  stop: AbortSignal,
): Promise<Setup> {
  const { notification, stateDir, rrdpDir, maxTrees, minFree } = options;
  const { rsyncDir: dir, rsyncIncludeHost: includesHost = false, rsyncInterval } = options;
  const userAgent = version === undefined ? 'krillsync' : `krillsync/${version}`;
  const gates: Gate[] = [];
  if (options.tals.length > 0) {
    const { rpkiClientGate } = await import('../checks/rpki-client.ts');
    gates.push(rpkiClientGate(options));
  }
  if (options.preValidate) gates.push(scriptsGate(options));
  return {
    notification,
    stateDir,
    rrdpDir,
    maxTrees,
    minFree,
    gates,
    log,
    stop,
    rsync: options.rsyncDisable
      ? undefined
      : { dir, includesHost, everyMs: rsyncInterval * 1000, skipsBad: options.rsyncSkipBad },
    listsModules: options.listModules,
    maxDeltas: options.rrdpMaxDeltas,
    maxRemoval: options.removalRule,
    cleanupAfterMs: options.cleanupAfter * 1000,
    pool: new ThreadPool(stop),
    ...(await sourceAndBarrier(options, userAgent, log)),
    holdPeers: await openHoldPeers(options, userAgent, log),
    now: Date.now,
  };
}

async function sourceAndBarrier(options: Options, userAgent: string, log: Log) {
  const { peer: peers, source, rrdpNotifyDelay } = options;
  if (peers === undefined || source.kind !== 'https') {
    return { source: await openSource(options, userAgent), barrier: fixedDelay(rrdpNotifyDelay) };
  }
  const { followPeers } = await import('../source/follow-peers.ts');
  return followPeers(peers, { ...options, base: source.base, userAgent, log });
}

async function openHoldPeers(options: Options, userAgent: string, log: Log) {
  const { holdPeer: nodes, holdPeerUri: base } = options;
  if (nodes === undefined || base === undefined) return undefined;
  const { holdPeers } = await import('../source/hold-peers.ts');
  return holdPeers(nodes, { ...options, base, userAgent, log });
}

async function openSource(options: Options, userAgent: string): Promise<Source> {
  const { source, notification, stateDir, dryRun, insecure, caFile } = options;
  if (source.kind === 'directory') {
    const { pollWithoutListing, pollHints, sourceCopy } = options;
    const original = directorySource(source.dir, pollWithoutListing);
    const directory =
      sourceCopy === undefined ? original : withCopy(original, directorySource(sourceCopy));
    if (pollHints === undefined) return directory;
    return hintedSource(directory, join(pollHints, hintNames.notification));
  }
  const { httpsSource, sourceCache } = await import('../source/https-source.ts');
  const commonOptions = {
    insecure,
    caFile,
    notification: notification.fileName,
    env: process.env,
    userAgent,
  };
  if (source.kind === 'https') {
    const { base, auth } = source;
    return httpsSource({ ...commonOptions, base, auth, cache: sourceCache(stateDir, dryRun) });
  }
  const { severalOrigins } = await import('../source/several-origins.ts');
  // A server that is named by its address is asked for the name in the repository's URIs.
  const nameFor = (base: string): string | undefined =>
    options.originName ??
    (/^https:\/\/(\[|[\d.]+[:/])/.test(base) ? new URL(notification.origin).hostname : undefined);
  return severalOrigins({
    origins: source.origins,
    notification: notification.fileName,
    check: (bytes) => parseNotification(notification.text, bytes, notification),
    open: (base, address) =>
      httpsSource({
        ...commonOptions,
        base,
        address,
        name: nameFor(base),
        cache: sourceCache(stateDir, true),
      }),
  });
}

/**
 * How often a daemon checks the source, in ms. Checking a directory is cheap. Nodes that wait for
 * each other must see a new version well before the barrier's deadline.
 */
export function pollMsOf({ pollInterval, source, barrier }: Options): number {
  if (pollInterval !== undefined) return pollInterval * 1000;
  if (source.kind === 'directory') return pollMs;
  return barrier ? barrierPollMs : httpsPollMs;
}
