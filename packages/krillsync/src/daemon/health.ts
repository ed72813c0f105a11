import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BarrierReport } from '../barrier/barrier.ts';
import { type ErrorKind, messageOf } from '../krillsync-error.ts';
import { healthFreshMs } from '../limits.ts';
import type { KnownTree } from '../update/state.ts';
import { isServedRange, type ServedRange } from './served-ranges.ts';

/** The health of a running `krillsync --watch`. Times are ISO 8601. */
export interface Health {
  /** False after the daemon has stopped, or during a local failure. A failure of the source does not count. */
  readonly ok: boolean;
  readonly session: string | null;
  readonly serial: number | null;
  /** In the rsync tree, if there is one. Undefined before the first check of the source. */
  readonly objects?: number | null;
  /** When this process first served that serial. */
  readonly since: string | null;
  /** How long the last update took from the publication server to this one's clients. Undefined if it is not known. */
  readonly delaySeconds?: number | undefined;
  /** Oldest first. Empty without `--max-removal`. */
  readonly servedRanges: readonly ServedRange[];
  /** When a node of a cluster last had no content to compare an update with. Undefined: never. */
  readonly emptyAt?: string | undefined;
  readonly error: string | null;
  readonly fault: ErrorKind | null;
  /** The beginning of the current series of errors. */
  readonly errorSince: string | null;
  readonly sourceSeenAt: string | null;
  /** Set with `--peer`. Then no other node copies from this one. */
  readonly followsPeers?: true | undefined;
  /** Until when the served objects stay valid without an update. Null if it is unknown. */
  readonly validUntil: string | null;
  /** The path of the manifest that expires then. */
  readonly nextManifest?: string | undefined;
  /** When the last manifest expires. After that, no served object is valid. */
  readonly expiresAt: string | null;
  /** Manifests that their CAs no longer renew. Undefined if there are none. */
  readonly expiredManifests?: { readonly count: number; readonly last: string } | undefined;
  /** Objects that the rsync tree lacks. Undefined if there are none. */
  readonly skipped?: KnownTree['skipped'];
  /** With `--list-modules`: the rsync modules in the served snapshot. */
  readonly modules?: readonly string[];
  /** Null if there are no other nodes to wait for. */
  readonly barrier: BarrierReport | null;
  readonly at: string;
}

const healthPath = (stateDir: string): string => join(stateDir, 'health.json');

/** The file is not synced to disk, because it is outdated after a reboot anyway. */
export function writeHealth(stateDir: string, health: Health): void {
  const tempFile = join(stateDir, '.health.json.new');
  writeFileSync(tempFile, `${JSON.stringify(health)}\n`, { mode: 0o644 });
  renameSync(tempFile, healthPath(stateDir));
}

/** The fields that a process takes over from the previous one. */
export function readLastingHealth(stateDir: string): Pick<Health, 'servedRanges' | 'emptyAt'> {
  try {
    const { servedRanges, emptyAt } = JSON.parse(readFileSync(healthPath(stateDir), 'utf8'));
    return {
      servedRanges: Array.isArray(servedRanges) ? servedRanges.filter(isServedRange) : [],
      emptyAt: typeof emptyAt === 'string' ? emptyAt : undefined,
    };
  } catch {
    return { servedRanges: [] };
  }
}

/** @returns why `krillsync --watch` is not healthy, or undefined if it is. */
export function whyUnhealthy(stateDir: string, now: number): string | undefined {
  try {
    const health: Partial<Health> = JSON.parse(readFileSync(healthPath(stateDir), 'utf8'));
    const age = now - Date.parse(health.at ?? '');
    if (!(Math.abs(age) <= healthFreshMs)) return `no sign of life since ${health.at}`;
    return health.ok === true ? undefined : (health.error ?? 'not healthy');
  } catch (error) {
    return messageOf(error);
  }
}
