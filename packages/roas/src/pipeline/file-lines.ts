/**
 * The comment lines by which a pipeline's file speaks to the jobs. They are reviewed with the change, and survive a squash.
 *
 * Invariant: a consent is for one change. It counts while its commit waits to be applied, also behind a skipped or failed
 * job, and never for a later change. The last applied version is the one that is closest to what Krill has.
 */
import { UserError } from '@krillmanager/core';
import { type Consent, invalidConsent } from '../consent.ts';
import type { OfCa, PayloadKind } from '../payload-kinds.ts';
import { decodeList } from '../read-table.ts';

export const consentLine = (consent: Consent): string =>
  `# ${consent.name}${'routes' in consent ? ` ${consent.routes}` : ''}`;

/** The arguments of the lines "# NAME …". A spreadsheet adds separators to such a line. */
const argumentsOf = (name: string, bytes: Uint8Array): readonly string[] =>
  Array.from(
    decodeList(bytes).matchAll(new RegExp(`^# *${name}\\b([^,;|\\t\\r\\n]*)[,;|\\t ]*$`, 'gm')),
    ([, text = '']) => text.trim(),
  );

/** The CAs that another pipeline has taken over. */
export const ignoredCasIn = (bytes: Uint8Array): ReadonlySet<string> =>
  new Set(argumentsOf('ignore-ca', bytes));

const consentIn = (bytes: Uint8Array): readonly Consent[] => [
  ...argumentsOf('allow-invalid', bytes).flatMap((text) => invalidConsent(text) ?? []),
  ...argumentsOf('allow-removal', bytes).flatMap((text) =>
    text ? [] : { name: 'allow-removal' as const },
  ),
];

/** A consent behind more commits than these that were never applied has to be given again. */
const maxPendingVersions = 20;

/**
 * The consent that the file has gained since its last applied version.
 * @param versions of the branch, newest first
 * @param appliedKeys what Krill has, apart from additions by hand
 */
export async function findPendingConsent<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  { bytes, onlyCa }: { readonly bytes: Uint8Array; readonly onlyCa: string | undefined },
  versions: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  appliedKeys: ReadonlySet<string>,
): Promise<readonly Consent[]> {
  const pending = [...consentIn(bytes)];
  if (pending.length === 0) return [];
  let applied: { distance: number; consent: readonly Consent[] } = {
    distance: Infinity,
    consent: [],
  };
  let versionCount = 0;
  for await (const version of versions) {
    // The job may be a retry, after Krill has got the file but the repository has not.
    if (versionCount === 0 && Buffer.compare(version, bytes) === 0) continue;
    versionCount += 1;
    const distance =
      keysIn(kind, version, onlyCa)?.symmetricDifference(appliedKeys).size ?? Infinity;
    if (distance < applied.distance) applied = { distance, consent: consentIn(version) };
    if (distance === 0 || versionCount === maxPendingVersions) break;
  }
  for (const spentLine of applied.consent.map(consentLine)) {
    const at = pending.findIndex((consent) => consentLine(consent) === spentLine);
    if (at >= 0) pending.splice(at, 1);
  }
  return pending;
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
