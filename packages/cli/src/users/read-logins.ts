import {
  type ClusterSettings,
  configuredUsers,
  onVolume,
  type StoredUser,
  type StoredUsers,
  tableOf,
  UserError,
} from '@krillmanager/core';
import type { KrillKeys } from '@krillmanager/krill-data/krill-secrets';
import { operatorKeys, readStoredUsers } from '@krillmanager/trial/applied-logins';
import { appliedSecrets } from '@krillmanager/trial/settings-risks';
import { settingsToChange } from '../configuration/current-settings.ts';
import type { CommandMachine } from '../run/machine.ts';

export interface Logins {
  readonly settings: ClusterSettings;
  /** What the operator's files have set in krill.conf. */
  readonly keys: KrillKeys;
  readonly stored: StoredUsers;
}

/** @throws UserError if any part is unknown */
export async function readLogins(machine: CommandMachine): Promise<Logins> {
  const settings = await settingsToChange(machine);
  const secrets = await appliedSecrets(settings, machine.files);
  if (secrets === null) {
    throw new UserError(`${onVolume.krillSecrets} on the volume is missing or damaged`, {
      hint: `run "krillmanager init" on the server that has ${settings.krill.secretsFile}`,
    });
  }
  const stored = await readStoredUsers(machine.files);
  return { settings, keys: operatorKeys(settings, secrets), stored };
}

export interface User extends StoredUser {
  readonly source: 'users add' | 'configuration';
}

/** All users, in the order of their names. */
export function usersOf({ keys, stored }: Logins): ReadonlyMap<string, User> {
  const users = new Map<string, User>();
  for (const [name, table] of Object.entries(configuredUsers(keys))) {
    const { role, attributes, password_hash, salt } = tableOf(table);
    users.set(name, {
      role: String(tableOf(attributes)['role'] ?? role),
      password_hash: String(password_hash),
      salt: String(salt),
      source: 'configuration',
    });
  }
  for (const [name, user] of Object.entries(stored)) {
    if (user === null) users.delete(name);
    else users.set(name, { ...user, source: 'users add' });
  }
  return new Map([...users].sort(([a], [b]) => (a < b ? -1 : 1)));
}
