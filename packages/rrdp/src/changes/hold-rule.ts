/**
 * Defines which removals of RPKI objects are so large that krillsync holds the update, and keeps
 * serving the old version.
 *
 * Invariant: the loss of a whole CA with `least` payloads (VRPs, ASPAs, router keys or CA certificates) requires a
 * hold, however small its share of the repository.
 */

/** The limits from which an update is held. `percent` does not apply to the loss of a whole CA. */
export interface RemovalRule {
  /** It is held if relying parties lose more than this share. */
  readonly percent: number;
  /** `percent` applies from this many losses on. A lost CA needs this many payloads. */
  readonly least: number;
  /** A CA that keeps none of its VRPs counts as lost, although it keeps its manifest. */
  readonly holdsEmptied?: boolean | undefined;
  /** A hold ends this many seconds before the first served manifest expires. Undefined: never. */
  readonly marginSeconds?: number | undefined;
  /** CAs whose manifests expire within the margin are published, and the others stay held. */
  readonly passesRenewals?: boolean | undefined;
  /** Such CAs wait for this long after the hold began, unless their manifests expire meanwhile. */
  readonly graceSeconds?: number | undefined;
}

export interface Removal {
  /** The number of served objects. */
  readonly of: number;
  /** How many of their URIs disappear. Their content may still exist under other URIs. */
  readonly removed: number;
  /** Publication points (URI) that lose all their objects or, with `holdsEmptied`, all their VRPs. */
  readonly points: readonly string[];
  /** Undefined in a record of an earlier release, which compared only names. */
  readonly losses?: readonly Loss[] | undefined;
}

/** Content that relying parties no longer find under any name. */
export interface Loss {
  /** For messages, e.g. "ROA payloads". */
  readonly what: string;
  readonly lost: number;
  /** How many of this kind are served. */
  readonly of: number;
}

/** Whether a whole CA is lost, or too large a share of the repository. */
export const requiresHold = (removal: Removal, rule: RemovalRule): boolean =>
  removal.points.length > 0 || exceedsShare(removal, rule);

export function exceedsShare(removal: Removal, { percent, least }: RemovalRule): boolean {
  const { lost, of } = measureRemoval(removal);
  return lost >= least && lost * 100 > of * percent;
}

/** The size of the removal: by losses if they are known, else by names. */
export function measureRemoval({ of, removed, losses }: Removal): Omit<Loss, 'what'> {
  if (!losses) return { lost: removed, of };
  const sum = (pick: (loss: Loss) => number) =>
    losses.reduce((total, loss) => total + pick(loss), 0);
  return { lost: sum(({ lost }) => lost), of: sum((loss) => loss.of) };
}
