import type { RemovalRule } from '@krillmanager/rrdp/changes/hold-rule';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import type { NotificationUri } from '@krillmanager/rrdp/uri';
import type { Barrier } from './barrier/barrier.ts';
import type { Log, Progress } from './command/log.ts';
import type { SourceLimits } from './limits.ts';
import type { Source } from './source/source.ts';
import type { ThreadPool } from './tree/thread-pool.ts';
import type { VersionFiles } from './update/rrdp-directory.ts';

export interface RsyncSetup {
  readonly dir: string;
  /** `current/<authority>/<module>/<path>` instead of `current/<path>`. */
  readonly includesHost: boolean;
  /** `current` changes at most once in this time. */
  readonly everyMs: number;
  /** An object that cannot be a file is left out of the tree, and does not stop the update. */
  readonly skipsBad?: boolean | undefined;
}

/** Everything that an update needs. It reads nothing else from the environment. */
export interface Setup {
  readonly notification: NotificationUri;
  readonly source: Source;
  /** The source is the other nodes of a cluster (`--peer`). */
  readonly followsPeers?: true | undefined;
  readonly stateDir: string;
  readonly rrdpDir: string;
  /** Undefined if rsync is not served. */
  readonly rsync?: RsyncSetup | undefined;
  /** Whether a dry run and a daemon report the rsync modules of the snapshot. */
  readonly listsModules?: boolean | undefined;
  /** The number of deltas to offer, newest first. Undefined: all. */
  readonly maxDeltas?: number | undefined;
  readonly cleanupAfterMs: number;
  /** A daemon keeps a copy of the live tree here for the next update. */
  readonly next?: NextTree | undefined;
  /** Threads for large repositories. Undefined: everything runs in one thread. */
  readonly pool?: ThreadPool | undefined;
  readonly progress?: Progress | undefined;
  readonly barrier: Barrier;
  /** Checks that run in this order before clients get a new version. */
  readonly gates?: readonly Gate[] | undefined;
  /** An update that removes more than this is held. */
  readonly maxRemoval?: RemovalRule | undefined;
  /** The peers that give a node without content the version against which `maxRemoval` is measured. */
  readonly holdPeers?: HoldPeers | undefined;
  /** Called before an update of a cluster's node that has no content to compare it with. */
  readonly onEmpty?: (() => void) | undefined;
  /** The source is an interim version, so the hold goes on. */
  readonly isInterim?: boolean | undefined;
  /** Called when clients get an interim version, or that of a peer. The update may then be held. */
  readonly onOtherVersion?: ((version: Version) => void) | undefined;
  /** If there are more trees, the oldest are removed early. */
  readonly maxTrees?: number | undefined;
  /** Percent of bytes and inodes. If less is free, old trees and files are removed early. */
  readonly minFree?: number | undefined;
  /** Replaces default limits. */
  readonly limits?: Partial<SourceLimits> | undefined;
  readonly log: Log;
  readonly stop: AbortSignal;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** Whether to search for leftovers of earlier processes and to count the served tree's files. */
  readonly thorough?: boolean | undefined;
  /** Counts the files of the served tree, and makes it again if some are missing. `thorough` does, too. */
  readonly countsTree?: boolean | undefined;
}

/** A new version that is complete on disk but not yet served. */
export interface Candidate {
  readonly files: VersionFiles;
  readonly bytes: Buffer;
  /** The rsync tree, if one was made. */
  readonly treePath: string | undefined;
}

/** Checks a candidate before clients get it. Throws a SourceError to refuse it. */
export type Gate = (setup: Setup, candidate: Candidate) => Promise<void>;

export interface HoldPeers {
  /**
   * @param follow runs one update with the setup that it gets
   * @returns the version that clients get now; undefined if the node may publish without a baseline
   * @throws SourceError while it has to wait
   */
  copy(setup: Setup, follow: (setup: Setup) => Promise<Version>): Promise<Version | undefined>;
}

/** A tree that deltas can turn into the tree of another version. */
export interface BaseTree {
  readonly version: Version;
  readonly path: string;
  readonly objects: number;
  readonly lineage: string | undefined;
  /** This process has made the tree for this update, so it can be changed without a copy. */
  readonly isReady: boolean;
}

/**
 * Holds the copy of the live tree that a daemon has prepared for the next update. After a crash, the
 * copy is removed with the other leftovers.
 */
export interface NextTree {
  tree?: BaseTree | undefined;
}
