/**
 * When this node last had heartbeats from a majority of the nodes. The agent writes this record to
 * a local file. The owner of Krill's locks reads it to tell whether this node is cut off, and may
 * have lost them.
 *
 * All times are in milliseconds of the machine's monotonic clock.
 */
export interface MajorityRecord {
  readonly seenAt: number;
  /** Since when the majority has been seen without a gap. */
  readonly since: number;
  /** The cluster has no other node, so no other Krill can start. */
  readonly alone?: true;
  /** The cluster is large enough to shut a node out without this node's agent. */
  readonly isDispensable?: true;
  /** When this node last began to cut a degraded node off from the volume with firewall rules. */
  readonly shutOutAt?: number | undefined;
}

export const majorityFileIn = (directory: string): string => `${directory}/majority.json`;

/** @throws Error if the text is not such a record. */
export function parseMajority(text: string): MajorityRecord {
  const { seenAt, since, alone, isDispensable, shutOutAt } = JSON.parse(
    text,
  ) as Partial<MajorityRecord>;
  if (typeof seenAt !== 'number' || typeof since !== 'number') throw new Error('no such record');
  const shutOut = typeof shutOutAt === 'number' && { shutOutAt };
  return {
    seenAt,
    since,
    ...(alone === true && { alone }),
    ...(isDispensable === true && { isDispensable }),
    ...shutOut,
  };
}
