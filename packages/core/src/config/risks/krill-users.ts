import { isObject } from '../../base/canonical-json.ts';
import type { Risk } from './risk.ts';

/** Finds logins in Krill's krill.conf (`keys`) that no longer work as they did in older Krills, and converts some. */

type Table = Readonly<Record<string, unknown>>;

export const tableOf = (value: unknown): Table => (isObject(value) ? value : {});

const reads = ['login', 'read', 'ca-list', 'pub-list', 'pub-read', 'rta-list'];
const writes = ['update', 'aspas-update', 'ca-create', 'ca-update', 'pub-create', 'pub-delete'];

/** As in Krill 0.16.1, src/daemon/http/auth/permission.rs. `auth_roles` replaces all three. */
export const builtInRoles = {
  admin: { permissions: ['any'] },
  readwrite: { permissions: [...reads, ...writes] },
  readonly: { permissions: reads },
};

const rolesOf = (keys: Table) =>
  new Map(Object.entries(tableOf(keys['auth_roles'] ?? builtInRoles)));

/**
 * Replaces each user's `inc_cas` by a role for those CAs. Krill after 0.14 ignores that key, and allows all CAs.
 * @returns the new keys, and the new role of each converted user. `userRisks` reports the users that are left
 */
export function translateUsers(keys: Table) {
  const roles = rolesOf(keys);
  const translated = new Map<string, string>();
  const users = Object.entries(tableOf(keys['auth_users'])).map(([id, user]) => {
    const { attributes, ...others } = tableOf(user);
    const { role, inc_cas: included, exc_cas: excluded } = tableOf(attributes);
    const base = roles.get(String(role));
    const isUnrestricted = isObject(base) && base['cas'] === undefined && excluded === undefined;
    if (!isUnrestricted || typeof included !== 'string') return [id, user];
    // Krill did not trim the names, so "a, b" gave no right to b.
    const cas = included.split(',').filter((ca) => /^\S+$/.test(ca));
    const name = `${role}:${cas.join()}`;
    if (rolesOf(keys).has(name)) return [id, user];
    roles.set(name, { ...base, cas });
    translated.set(id, name);
    return [id, { ...others, role: name }];
  });
  const tables = { auth_users: Object.fromEntries(users), auth_roles: Object.fromEntries(roles) };
  return { keys: translated.size === 0 ? keys : ({ ...keys, ...tables } as Table), translated };
}

/** Where users get other rights than these keys of krill.conf say. Krill checks no role at its start. */
export function userRisks(keys: Table): readonly Risk[] {
  const roles = [...rolesOf(keys).keys()];
  const users = Object.entries(tableOf(keys['auth_users']));
  return [
    ...users.flatMap(([id, user]) => risksOfUser(id, tableOf(user), roles)),
    ...(keys['auth_policies'] === undefined ? [] : [policies]),
    ...(Object.keys(tableOf(tableOf(keys['auth_openidconnect'])['claims'])).length > 0
      ? [claims]
      : []),
  ];
}

function risksOfUser(id: string, user: Table, roles: readonly string[]): readonly Risk[] {
  const attributes = tableOf(user['attributes']);
  const role = attributes['role'] ?? user['role'];
  const risks: Risk[] = ['inc_cas', 'exc_cas']
    .filter((key) => key in attributes || key in user)
    .map((key) => ({
      what: `the user ${id} is not limited by ${key}, which Krill ignores since 0.15`,
      remedy: 'replace it by a role in auth_roles that lists the allowed CAs (docs/logins.md)',
    }));
  if (typeof role === 'string' && !roles.includes(role)) {
    risks.push({
      what: `the user ${id} has the unknown role "${role}", and cannot log in`,
      remedy: `define it in auth_roles, or choose one of ${roles.join(', ')}`,
    });
  }
  if (role !== (user['role'] ?? role)) {
    risks.push({
      what: `the user ${id} gets the role "${role}" of its attributes, and not "${user['role']}"`,
      remedy: 'remove the attributes',
    });
  }
  return risks;
}

const policies: Risk = {
  what: 'Krill has no auth_policies since 0.15, so users could gain rights',
  remedy: 'write their rules as auth_roles, and remove the key (docs/logins.md)',
};

const claims: Risk = {
  what: 'Krill ignores auth_openidconnect.claims since 0.15, so users could gain rights',
  remedy: 'replace it by id_claims, role_claims and auth_roles (docs/logins.md)',
};
