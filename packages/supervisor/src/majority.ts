/** When a majority of the nodes was seen, by the machine's monotonic clock in milliseconds. */
export interface MajorityRecord {
  readonly seenAt: number;
  /** The start of the period without a gap that counts as a loss of the majority. */
  readonly since: number;
  /** The cluster has no other node, so no other Krill can start. */
  readonly alone?: true;
  /** When this node last began to shut another one out. */
  readonly shutOutAt?: number | undefined;
}

/** @throws Error if the text is not such a record. */
export function parseMajority(text: string): MajorityRecord {
  const { seenAt, since, alone, shutOutAt } = JSON.parse(text) as Partial<MajorityRecord>;
  if (typeof seenAt !== 'number' || typeof since !== 'number') throw new Error('no such record');
  const shutOut = typeof shutOutAt === 'number' && { shutOutAt };
  return { seenAt, since, ...(alone === true && { alone }), ...shutOut };
}
