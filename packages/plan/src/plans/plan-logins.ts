/**
 * Plans the changes to Krill's logins. Stored users are those of `users add` and `users remove`, kept on the volume.
 * `passwords` maps fingerprints to the users in the operator's files: `applied` now, and `wanted` after this command. A
 * revoked fingerprint keeps an older file from bringing a password back.
 */

import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';

/**
 * This step must come after the one that stores the raised restart counter. Otherwise a repeated run
 * would find the users stored, and leave Krill running with the former ones.
 */
export const planStoredUsers = ({ contents }: Observed, { users }: Desired): readonly Step[] =>
  users === undefined || users.text.reveal() === contents?.krillUsers?.reveal()
    ? []
    : [{ kind: 'krill.users', change: users.change }];

/** This step must precede the new settings and secrets, because only the former ones have these passwords. */
export function planRevocations({ contents }: Observed, { passwords }: Desired): readonly Step[] {
  if (contents === null || passwords === undefined) return [];
  const names = [...passwords.applied]
    .filter(([hash]) => !passwords.wanted.has(hash) && !contents.revokedLogins.includes(hash))
    .map(([, name]) => name);
  return names.length === 0 ? [] : [{ kind: 'krill.revokePasswords', names }];
}
