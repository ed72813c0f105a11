import { listNames, printable } from '@krillmanager/core';
import type { OtherParties } from '@krillmanager/krill-data';

const maxNamed = 8;

export const originalMustBeOff =
  'the Krill that made this data must be off for good: two Krills with one CA revoke each other\'s keys at the parent. To try a backup, use "restore --dry-run", on any server';

/**
 * Warnings on what a restore of older data means for parents, publishers and child CAs. "%" stands for their names.
 * @param gone the publishers and children that only the current data has
 * @param maxGone how many of these are named
 */
export function describeOthers(
  { withParents, children, publishers }: OtherParties,
  gone: readonly string[],
  maxGone = maxNamed,
): string[] {
  const lines = [
    [
      withParents,
      'if a parent has a newer key of CA %, its certificates are revoked and issued anew',
    ],
    [
      publishers,
      'the publishers % are set back, too: tell them to publish all their objects again. In Krill, that is "krillc bulk sync"; in rpkid, "rpkic force_publication"',
    ],
    [
      children,
      'the child CAs % are set back, too: tell them to remove this parent and to add it again, if they have rolled a key since',
    ],
    [gone, 'the publishers and child CAs % are removed, because they came later: add them again'],
  ] as const;
  return lines.flatMap(([names, text]) =>
    names.length === 0
      ? []
      : text.replace('%', () => printable(listNames(names, names === gone ? maxGone : maxNamed))),
  );
}
