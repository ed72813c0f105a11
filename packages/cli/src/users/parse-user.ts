import { allRolesOf, roaRole, type StoredUser, usageError } from '@krillmanager/core';
import type { KrillKeys } from '@krillmanager/krill-data/krill-secrets';
import type { Options } from '../given-options.ts';

export type Rights = Pick<StoredUser, 'role' | 'cas'>;

/** Krill's history has these names for changes that no user has made. */
const reservedNames = ['admin-token', 'krill', 'krillta', 'testbed', 'anonymous'];

export function requireValidName(name: string): void {
  if (!/^[a-z\d][\w.@+-]{0,127}$/i.test(name)) {
    throw usageError(
      `${JSON.stringify(name)} is not a valid name for a user`,
      'use up to 128 ASCII letters, digits and _ . @ + -, and begin with a letter or digit',
    );
  }
  if (reservedNames.includes(name))
    throw usageError(`Krill's history uses the name ${name} itself`, 'choose another name');
}

/**
 * @param current those of an existing user, which stay unless the options change them
 * @throws UserError (usage)
 */
export function parseRights(options: Options, keys: KrillKeys, current?: Rights): Rights {
  const roles = Object.keys(allRolesOf(keys));
  const choices = `choose one of ${roles.join(', ')}, or "--role ${roaRole} --ca NAME"`;
  const role = options.role ?? current?.role;
  if (role === undefined) throw usageError('a new user needs --role', choices);
  const keptCas = role === current?.role ? current.cas : undefined;
  const cas = options.ca === undefined ? keptCas : parseCas(options.ca);
  if (cas !== undefined) {
    if (role === roaRole) return { role, cas };
    throw usageError(
      `--ca cannot limit the role ${role}`,
      `use "--role ${roaRole}", or define a role with "cas" in auth_roles (docs/logins.md)`,
    );
  }
  if (roles.includes(role)) return { role };
  if (role !== roaRole) throw usageError(`there is no role ${JSON.stringify(role)}`, choices);
  throw usageError(`the role ${roaRole} needs --ca`, 'name the CAs, separated by commas');
}

function parseCas(list: string): string[] {
  const cas = list.split(',').map((ca) => ca.trim());
  const invalid = cas.find((ca) => !/^[\w/-]{1,255}$/.test(ca));
  if (invalid === undefined) return [...new Set(cas)].sort();
  throw usageError(
    `--ca: ${JSON.stringify(invalid)} is not the name of a CA`,
    '"krillc list" shows the CAs; separate several by commas',
  );
}
