/**
 * The comment lines by which a pipeline's file speaks to the jobs. They are reviewed with the change, and survive a squash.
 *
 * Invariant: a consent is for one change. It counts while its commit waits to be applied, also behind a skipped or failed
 * job, and never for a later change.
 */
import { type Consent, invalidConsent } from '../consent.ts';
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

/** The consent that the file has gained since its last applied version. */
export function pendingConsent(bytes: Uint8Array, applied: Uint8Array): readonly Consent[] {
  const pending = [...consentIn(bytes)];
  for (const spentLine of consentIn(applied).map(consentLine)) {
    const at = pending.findIndex((consent) => consentLine(consent) === spentLine);
    if (at >= 0) pending.splice(at, 1);
  }
  return pending;
}
