/** Which version of a pipeline's file was applied last. No job records that: it is the one that is closest to what Krill has. */
import { UserError } from '@krillmanager/core';
import type { OfCa, PayloadKind } from '../payload-kinds.ts';

export interface AppliedVersion {
  /** Empty if no version could be read. */
  readonly bytes: Uint8Array;
  /** How many of the branch's versions are newer. */
  readonly pendingCount: number;
}

/** Behind more versions than these that were never applied, a consent has to be given again. */
const maxPendingVersions = 20;

/**
 * @param versions of the branch, newest first
 * @param appliedKeys what Krill has, apart from additions by hand
 */
export async function findAppliedVersion<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  file: { readonly bytes: Uint8Array; readonly onlyCa: string | undefined },
  versions: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  appliedKeys: ReadonlySet<string>,
): Promise<AppliedVersion> {
  let closest: AppliedVersion = { bytes: new Uint8Array(), pendingCount: 1 };
  let leastDistance = Infinity;
  let pendingCount = -1;
  for await (const bytes of versions) {
    pendingCount += 1;
    // The job may be a retry, after Krill has got the file but the repository has not.
    if (pendingCount === 0 && Buffer.compare(bytes, file.bytes) === 0) continue;
    const keys = keysIn(kind, bytes, file.onlyCa);
    const distance = keys?.symmetricDifference(appliedKeys).size ?? Infinity;
    if (distance < leastDistance) [leastDistance, closest] = [distance, { bytes, pendingCount }];
    if (distance === 0 || pendingCount === maxPendingVersions) break;
  }
  return closest;
}

/** Null for a version that no job could read. */
function keysIn<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  version: Uint8Array,
  onlyCa: string | undefined,
): ReadonlySet<string> | null {
  try {
    const { rows, wrong } = kind.parse(version, onlyCa);
    return wrong.length > 0 ? null : new Set(rows.flatMap(kind.keysOf));
  } catch (error) {
    if (error instanceof UserError) return null;
    throw error;
  }
}
