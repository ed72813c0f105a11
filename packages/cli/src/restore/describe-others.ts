import { printable } from '@krillmanager/core';
import type { OtherParties } from '@krillmanager/krill-data';

const mostNamed = 8;

const named = (names: readonly string[]): string =>
  printable(names.slice(0, mostNamed).join(', ')) +
  (names.length > mostNamed ? ` and ${names.length - mostNamed} more` : '');

export const originalMustBeOff =
  'the Krill that made this data must be off for good: two Krills with one CA revoke each other\'s keys at the parent. To try a backup, use "restore --dry-run"';

/** What a restore means for those outside the cluster. */
export const describeOthers = ({ withParents, children, publishers }: OtherParties): string[] => [
  ...(withParents.length === 0
    ? []
    : [
        `if a parent has a newer key of CA ${named(withParents)}, its certificates are revoked and issued anew`,
      ]),
  ...(publishers.length === 0
    ? []
    : [
        `the publishers ${named(publishers)} are set back, too: tell them to run "krillc bulk sync"`,
      ]),
  ...(children.length === 0
    ? []
    : [
        `the child CAs ${named(children)} are set back, too: tell them to run "krillc bulk refresh"`,
      ]),
];
