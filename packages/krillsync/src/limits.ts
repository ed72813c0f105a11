import { elementsMaxCount } from '@krillmanager/rrdp/limits';

// The parser has further limits.
export const notificationMaxBytes = 16 * 1024 * 1024;

/** A tree may have this many directories, plus `directoriesMaxRatio` per object. Real repositories have far fewer. */
export const directoriesFreeCount = 1000;
export const directoriesMaxRatio = 4;
/** With a time further in the future, from a wrong clock, clients would miss later updates. */
export const timeAheadMaxSeconds = 86_400;

/** Limits that are too large or take too long for a test. Tests use smaller values. */
export const sourceLimits = {
  fileMaxBytes: 4 * 1024 * 1024 * 1024,
  elementsMaxCount,
  /** All deltas together may be as large as the snapshot (RFC 8182, 3.3.2) or this. */
  deltasFreeBytes: 64 * 1024 * 1024,
  /** From the first check of the notification until all files are here and checked. */
  updateMaxMs: 3600_000,
  /** Below this size, the removal check compares the snapshots and does not rely on deltas. */
  namesFreeBytes: 32 * 1024 * 1024,
};
export type SourceLimits = Readonly<typeof sourceLimits>;

/** The sizes from which work is divided among threads. Starting them takes some hundredths of a second. */
export const threadLimits = {
  count: 2,
  /** The number of threads if no snapshot is written. A daemon uses fewer: one takes 10 MB. */
  linkCount: 2,
  snapshotBytes: 32 * 1024 * 1024,
  treeObjects: 30_000,
  /** The part of a snapshot that a thread processes at a time. */
  pieceBytes: 1024 * 1024,
};
export type ThreadLimits = Readonly<typeof threadLimits>;
export const rereadsMaxCount = 5;

/** Node's timers have 31 bits of milliseconds. A longer timer would end at once. */
export const timerMaxSeconds = 2_000_000;
export const pollMs = 500;
/** As a share of the interval. */
export const pollJitter = 0.1;
export const backOffMaxMs = 30_000;
export const verifyEveryMs = 60_000;
export const validityEveryMs = 10 * 60_000;
export const healthEveryMs = 10_000;
export const healthFreshMs = 30_000;

/** In ms. The total is for a snapshot of half a gigabyte, the largest file. */
export const httpsLimits = {
  connectMs: 15_000,
  idleMs: 30_000,
  totalMs: 600_000,
  redirectsMaxCount: 5,
  attemptsMaxCount: 3,
  retryMs: 500,
};
export type HttpsLimits = Readonly<typeof httpsLimits>;
/** With a longer ETag or Last-Modified, the source could refuse our request. */
export const validatorMaxBytes = 256;
/** Base64 of DER in XML shrinks to about half. A body that grows this much is an attack. */
export const gzipMaxRatio = 100;
export const gzipFreeBytes = 1024 * 1024;
export const originsLimits = {
  /** The maximum number of addresses of one host name. */
  addresses: 16,
  resolveEveryMs: 60_000,
  /** How long to wait for the other origins after the first one has answered. */
  graceMs: 250,
  /** It is an error if no origin has offered the newest known notification for this long. */
  keptMs: 60_000,
  /** How long others are preferred to an origin that has failed to give a file. */
  avoidedMs: 10 * 60_000,
} as const;
/** For `--peer`. Each poll waits for all peers, so a dead one has to fail soon. */
export const followLimits = {
  report: { totalMs: 5000, attemptsMaxCount: 1 },
  file: { connectMs: 5000, idleMs: 10_000, attemptsMaxCount: 2 },
  maxReportBytes: 1024 * 1024,
  /** A peer counts as having the volume if it has polled it within this time. It does not poll during an update. */
  maxSourceAgeMs: 2 * healthFreshMs,
  maxAheadSeconds: 600,
  /** `--hold-peer` waits this long for silent peers. `init` gives a node twice that time to serve. */
  maxSilenceMs: 60_000,
} as const;
export const httpsPollMs = 30_000;
export const barrierPollMs = 1000;
/** Clients may still read old trees and files for this long, so they stay if space is short. */
export const minOldAgeMs = 10 * 60_000;

/** The interval at which a node changes its counter. */
export const peerBeatMs = 1000;
/** A node is dead if its counter has not changed for this long. */
export const peerLiveMs = 4000;
/** An older peer list is ignored. */
export const peerListFreshMs = 3000;
export const peerPollMs = 50;
export const peerEagerPollMs = 20;
export const markerStaleMs = 3600_000;
export const barrierTimeoutSeconds = 5;
/** The process that reads markers hangs if it has not reported for this long. */
export const markersHangMs = 5000;
/** The limit before its first report, because a process starts slowly on a busy machine. */
export const markersStartMs = 30_000;
export const markersHungMaxCount = 3;
