import type { ClusterSettings } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import type { MajoritySeen } from '@krillmanager/krill-locks/lock-keeper';
import type { KrillPaths } from './paths.ts';

/** The environment of the supervisor, the process that starts and watches Krill in its container. */
export interface Supervision {
  /** The paths of its files. */
  readonly paths: KrillPaths;
  readonly clusterId: string;
  /** Writes one line to the container's log. Never a secret. */
  readonly log: (line: string) => void;
  /** Aborted by SIGTERM, or if the container has to be replaced. */
  readonly signal: AbortSignal;
  /** Whether a directory is on the replicated volume. */
  readonly isVolume: (path: string) => Promise<boolean>;
  readonly api: KrillApi;
  /** When this node last had heartbeats from a majority of the nodes. */
  readonly majoritySeen: MajoritySeen;
  /** How often a running Krill is checked. */
  readonly pollIntervalMs: number;
}

/** How and with which settings Krill starts. */
export interface StartPlan {
  readonly settings: ClusterSettings;
  readonly permission: Permission;
  /** How long Krill may collect changes for one serial. */
  readonly delayMs: number;
  /** A CA may have objects that none of Krill's tasks will publish. */
  readonly hasLostTasks: boolean;
  /** The former settings are still stored, because Krill has not started with these before. */
  readonly hasFormerSettings: boolean;
  readonly removeLeftovers: () => Promise<void>;
}

/** How Krill may start. `resume` continues an interrupted initialisation. */
export type Permission = 'run' | 'initialise' | 'resume';
