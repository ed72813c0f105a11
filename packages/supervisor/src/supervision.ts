import type { ClusterSettings } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import type { MajoritySeen } from './lock-keeper.ts';
import type { Places } from './paths.ts';

export interface Supervision {
  readonly places: Places;
  readonly clusterId: string;
  /** Writes one line to the container's log. Never a secret. */
  readonly say: (line: string) => void;
  /** Aborted by SIGTERM. */
  readonly signal: AbortSignal;
  /** Whether a directory is on the replicated volume. */
  readonly isVolume: (path: string) => Promise<boolean>;
  readonly api: KrillApi;
  readonly majoritySeen: MajoritySeen;
  readonly lookEveryMs: number;
}

/** How and with which settings Krill starts. */
export interface Task {
  readonly settings: ClusterSettings;
  readonly as: Permission;
  /** How long Krill may collect changes for one serial. */
  readonly delayMs: number;
  /** A CA may have objects that none of Krill's tasks will publish. */
  readonly hasLostTasks: boolean;
  /** Krill has not started with these settings before. */
  readonly hasNewSettings: boolean;
  readonly removeLeftovers: () => Promise<void>;
}

/** `resume` continues an initialisation that died. */
export type Permission = 'run' | 'initialise' | 'resume';
