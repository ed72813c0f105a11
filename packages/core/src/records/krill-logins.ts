/**
 * Who can log in to Krill.
 *
 * Terms:
 * - Keys: those of krill.conf that the operator sets, in `krill.settings` and `krill.secretsFile`.
 * - Stored users: what `users add` and `users remove` have decided. They are on the volume, and in
 *   no file of the operator. So `init` cannot change them, however old its file is.
 * - Revoked: the fingerprints of former admin tokens and TLS CAs, and of passwords that the keys no longer have.
 *
 * Invariant: a stored user, also a removed one, overrides the user of that name in the keys.
 */

import { contentHash } from '../base/canonical-json.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { onVolume } from '../config/paths.ts';
import { builtInRoles, tableOf } from '../config/risks/krill-users.ts';
import type { Risk } from '../config/risks/risk.ts';
import { rootOnly, type VolumeFiles } from '../ports/files.ts';

type Keys = Readonly<Record<string, unknown>>;

export const storedUsersSchema = recordOf(() => ({
  /** Null: removed. */
  users: field.map(
    field
      .object({
        role: field.text,
        /** Only with the role for ROAs. */
        cas: field.texts.optional(),
        password_hash: field.text,
        salt: field.text,
      })
      .nullable(),
  ),
}));

export type StoredUsers = RecordOf<typeof storedUsersSchema>['users'];
export type StoredUser = NonNullable<StoredUsers[string]>;

export const roaRole = 'roas';

/** In Krill 0.16.1, only the two updates among these allow a change. Its glob `update` has more. */
const roaPermissions = [
  ...['login', 'ca-list', 'ca-read'],
  ...['routes-read', 'routes-update', 'routes-analysis'],
  ...['aspas-read', 'aspas-update'],
];

/** Krill limits a role to CAs, and not a user. So each list of CAs has a role of its own. */
const krillRoleOf = ({ role, cas }: StoredUser): string => (cas ? `${role}:${cas.join()}` : role);

const addedUsers = (users: StoredUsers) =>
  Object.entries(users).flatMap(([name, user]) => (user ? [[name, user] as const] : []));

/** False if the operator has chosen OpenID Connect, or the admin token alone. */
export const allowsPasswords = (keys: Keys): boolean =>
  (keys['auth_type'] ?? 'config-file') === 'config-file';

/** Without this `auth_type`, Krill ignores `auth_users`. */
export const configuredUsers = (keys: Keys): Keys =>
  keys['auth_type'] === 'config-file' ? tableOf(keys['auth_users']) : {};

/** `auth_roles` would replace Krill's own roles. */
export const allRolesOf = (keys: Keys): Keys => ({
  ...builtInRoles,
  ...tableOf(keys['auth_roles']),
});

/** The keys that Krill gets. They are the same object if the stored users change nothing. */
export function withStoredUsers(keys: Keys, users: StoredUsers): Keys {
  const added = addedUsers(users);
  const configured = Object.entries(configuredUsers(keys));
  const kept = configured.filter(([name]) => !Object.hasOwn(users, name));
  if (!allowsPasswords(keys) || (added.length === 0 && kept.length === configured.length))
    return keys;
  const tables = added.map(([name, user]) => {
    const { password_hash, salt } = user;
    return [name, { password_hash, salt, role: krillRoleOf(user) }];
  });
  const roaRoles = added.flatMap(([, user]) =>
    user.cas ? [[krillRoleOf(user), { permissions: roaPermissions, cas: user.cas }]] : [],
  );
  return {
    ...keys,
    auth_type: 'config-file',
    auth_users: Object.fromEntries([...kept, ...tables]),
    ...(added.length > 0 && {
      auth_roles: { ...allRolesOf(keys), ...Object.fromEntries(roaRoles) },
    }),
  };
}

/** Where the keys and the stored users contradict each other. */
export function storedUserRisks(keys: Keys, users: StoredUsers): readonly Risk[] {
  const overridden = Object.keys(configuredUsers(keys)).filter((name) =>
    Object.hasOwn(users, name),
  );
  const lockedOut = allowsPasswords(keys) ? [] : addedUsers(users).map(([name]) => name);
  return [
    ...overridden.map((name) => ({
      what: `the configuration's entry for the user ${name} has no effect, because "krillmanager users ${users[name] ? 'add' : 'remove'}" overrides it`,
      remedy: 'delete it from auth_users, in krill.settings and in krill.secretsFile',
      isWarning: true as const,
    })),
    ...lockedOut.map((name) => ({
      what: `the user ${name} cannot log in, because auth_type is ${keys['auth_type']}`,
      remedy: `remove auth_type, or run "krillmanager users remove ${name}"`,
      isWarning: true as const,
    })),
  ];
}

/** The names of the users in the keys, by the fingerprints of their passwords. */
export const passwordFingerprints = (keys: Keys): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(tableOf(keys['auth_users'])).map(([name, user]) => [
      contentHash([name, tableOf(user)['password_hash'] ?? null]),
      name,
    ]),
  );

export const readRevoked = async (files: Pick<VolumeFiles, 'read'>): Promise<readonly string[]> =>
  (await files.read(onVolume.revokedLogins))?.split('\n').filter(Boolean) ?? [];

export async function addRevoked(
  files: Pick<VolumeFiles, 'read' | 'write'>,
  fingerprints: readonly string[],
): Promise<void> {
  const all = new Set([...(await readRevoked(files)), ...fingerprints]);
  await files.write(onVolume.revokedLogins, `${[...all].join('\n')}\n`, rootOnly);
}
