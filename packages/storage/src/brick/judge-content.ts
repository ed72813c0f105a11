/**
 * The rule for content, which both repairs of bricks ask before their own rules. A replica is one data brick's copy
 * of a file. It is damaged if it fails `check-content.ts`. A GFID is GlusterFS's id of a file, and a write that
 * replaces the file gives it a new one.
 *
 * Invariant: a damaged replica never wins over an intact one. An intact one wins only if it is known to be current.
 */
import { isKey } from './name-kinds.ts';

export interface Replica {
  readonly gfid: string;
  readonly hash: string | undefined;
  readonly isDamaged: boolean;
  /** The repair's own rules take this GFID for the current one. */
  readonly isPreferred: boolean;
  /** Another brick may have a change that this one lacks. */
  readonly mayBeBehind: boolean;
}

/** @returns the replica that stays; `undecided` if all have to stay; null if all are intact, or all damaged */
export function judgeContent<Each extends Replica>(
  path: string,
  replicas: readonly Each[],
): Each | 'undecided' | null {
  const damagedReplicas = replicas.filter(({ isDamaged }) => isDamaged);
  const intactReplicas = replicas.filter(({ isDamaged }) => !isDamaged);
  if (damagedReplicas.length === 0 || intactReplicas.length === 0) return null;
  const preferredReplicas = intactReplicas.filter(({ isPreferred }) => isPreferred);
  const candidates = preferredReplicas.length > 0 ? preferredReplicas : intactReplicas;
  const versions = new Set(candidates.map(({ gfid, hash }) => `${gfid} ${hash}`));
  // A key's name is the hash of its public key, so any intact copy of a key is the right one.
  const isCurrent = ({ gfid, isPreferred, mayBeBehind }: Each): boolean =>
    isKey(path) ||
    (versions.size === 1 &&
      (isPreferred || !mayBeBehind || damagedReplicas.every((each) => each.gfid === gfid)));
  return candidates.find(isCurrent) ?? 'undecided';
}
