import type { BrickReport } from '@krillmanager/core';
import type { TaskPorts } from '@krillmanager/tasks';
import type { clusterOfArchive } from '../retention/archive-origin.ts';
import type { CleartextPorts } from '../retention/cleartext-remote.ts';
import type { uploadBackups } from '../retention/off-site.ts';

export interface BackupTaskPorts extends TaskPorts {
  /** Null if this node has no brick. */
  readonly brick: { readonly report: () => Promise<BrickReport | null> };
  readonly offSite: CleartextPorts & {
    readonly uploadBackups: typeof uploadBackups;
    readonly clusterOfArchive: typeof clusterOfArchive;
  };
}
