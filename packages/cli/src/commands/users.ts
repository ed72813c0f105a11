import {
  allowsPasswords,
  allRolesOf,
  canonicalJson,
  exitCodes,
  onVolume,
  paths,
  printable,
  Secret,
  type StoredUser,
  table,
  tableOf,
  UserError,
  usageError,
  withRestarted,
  withStoredUsers,
} from '@krillmanager/core';
import { servicesOnly } from '@krillmanager/plan';
import { usersAsToml } from '@krillmanager/trial/applied-logins';
import { changeCluster } from '../run/change-cluster.ts';
import type { SevereAct } from '../run/confirm.ts';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';
import { parseRights, type Rights, requireValidName } from '../users/parse-user.ts';
import { hashPassword, readNewPassword } from '../users/password.ts';
import { type Logins, readLogins, type User, usersOf } from '../users/read-logins.ts';

export async function usersList({ machine, print }: Context): Promise<number> {
  machine.requireRoot('krillmanager users list');
  const logins = await readLogins(machine);
  requirePasswords(logins, 'look there for the accounts that have a role for Krill');
  const roles = allRolesOf(logins.keys);
  const users = [...usersOf(logins)].map(([name, { role, cas, source }]) => {
    const limit = cas ?? tableOf(roles[role])['cas'];
    return { name, role, cas: Array.isArray(limit) ? limit : null, source };
  });
  const rows = users.map(({ name, role, cas, source }) =>
    [name, role, cas?.join() ?? 'all', source].map(printable),
  );
  const lines =
    users.length === 0
      ? ['Krill has no users, only its admin token. To add one: krillmanager users add NAME']
      : table([['user', 'role', 'CAs', 'from'], ...rows]);
  print({ users }, `${lines.join('\n')}\n`);
  return exitCodes.ok;
}

/** Adds a user, or gives an existing one another password or role. */
export async function usersAdd(context: Context, name: string): Promise<number> {
  const { machine, options } = context;
  machine.requireRoot('krillmanager users add');
  const logins = await readLogins(machine);
  requirePasswords(logins, `create ${name} there, and put its role into the claim "role"`);
  const current = usersOf(logins).get(name);
  if (current === undefined) requireValidName(name);
  if (current === undefined && options.keepPassword)
    throw usageError(`there is no user ${name}`, 'leave out --keep-password to add one');
  const rights = parseRights(options, logins.keys, current);
  await warnOfUnknownCas(context, rights);
  await tryUser(context, logins, name, rights);
  const user = { ...rights, ...(await credentialsOf(context, name, current)) };
  const role = `the role ${user.role}${user.cas ? ` for ${user.cas.join(', ')}` : ''}`;
  const endsLogins = current !== undefined && !isSameLogin(current, user);
  const password = current?.password_hash === user.password_hash ? '' : 'a new password, and ';
  const isFirstUser = withStoredUsers(logins.keys, logins.stored)['auth_type'] === undefined;
  return storeUser(context, name, user, {
    command: 'users add',
    change: current
      ? `give the user ${name} ${password}${role}`
      : `add the user ${name} with ${role}`,
    ...(endsLogins && { question: { what: `Changing the user ${name}`, word: 'change' } }),
    done: `${name} has ${role}.\n${isFirstUser ? noTokenInBrowser : ''}`,
  });
}

const noTokenInBrowser = `Krill's web interface now asks for a name and a password, so add a user for each person.
The admin token still works for krillc and the API.
`;

export async function usersRemove(context: Context, name: string): Promise<number> {
  context.machine.requireRoot('krillmanager users remove');
  const logins = await readLogins(context.machine);
  if (!Object.hasOwn(logins.stored, name) && !usersOf(logins).has(name)) {
    requirePasswords(
      logins,
      `disable ${name} there. "krillmanager replace-keys" ends all open logins`,
    );
    throw usageError(`there is no user ${printable(name)}`, 'see "krillmanager users list"');
  }
  return storeUser(context, name, null, {
    command: 'users remove',
    change: `remove the user ${name}`,
    question: { what: `Removing the user ${name}`, word: 'remove' },
    done: `${name} is removed, and has no open login.\n`,
  });
}

/** Replaces the admin token, and no other secret. */
export function usersReplaceToken(context: Context): Promise<number> {
  const { machine, confirm, print } = context;
  const file = `${paths.volume}/${onVolume.krillToken}`;
  return changeCluster(context, {
    name: 'users replace-token',
    scope: servicesOnly({ krill: true }),
    desired: async () => ({
      ...(await currentCluster(machine, (settings) => withRestarted(settings, ['krill']))),
      adminToken: machine.randomToken(),
    }),
    confirm: () =>
      confirm({
        what: "Replacing Krill's admin token",
        warnings: ['The current token stops working. Users stay logged in.'],
        word: 'replace',
      }),
    finish: (_desired, steps) =>
      print(
        { event: 'finished', ok: true, steps, tokenFile: file },
        `The new admin token is in ${file}, on every node.\nIf you set krill.adminTokenFile, copy it there: "init" refuses the former one.\n`,
      ),
  });
}

/** @param atProvider what to do instead, with OpenID Connect */
function requirePasswords({ keys }: Logins, atProvider: string): void {
  if (allowsPasswords(keys)) return;
  if (keys['auth_type'] !== 'openid-connect') {
    throw usageError(
      `Krill has no users, because its auth_type is ${keys['auth_type']}`,
      'remove auth_type from krill.settings with "krillmanager edit"',
    );
  }
  const provider = tableOf(keys['auth_openidconnect'])['issuer_url'];
  throw usageError(
    `Krill gets its users from the OpenID Connect provider ${provider}`,
    `${atProvider} (docs/logins.md)`,
  );
}

/** Only warns, because a CA may be created after its user. */
async function warnOfUnknownCas({ machine, log }: Context, { cas = [] }: Rights): Promise<void> {
  const known = await machine.files.list(onVolume.krillCas);
  for (const ca of cas.filter((each) => !each.includes('/') && !known.includes(each)))
    log(`! Krill has no CA named ${ca} yet; "krillc list" shows the CAs`);
}

/** A Krill that refused its users would not start again. So a second, offline Krill tries them first. */
async function tryUser({ machine, log }: Context, logins: Logins, name: string, rights: Rights) {
  const { settings, keys, stored } = logins;
  if (machine.stderr.isTTY) log('Checking that Krill accepts this user …');
  const user = { ...rights, ...hashPassword(name, 'for the trial') };
  const { settings: _, ...krill } = settings.krill;
  const refusal = await machine.tryKrillOffline(
    { ...settings, krill },
    usersAsToml(withStoredUsers(keys, { ...stored, [name]: user })),
  );
  if (refusal === null) return;
  throw new UserError(`Krill cannot have this user: ${refusal}`, {
    hint: 'nothing was changed; see docs/logins.md',
  });
}

/** The same password keeps its salt. So a repeated command changes nothing, and ends no login. */
async function credentialsOf(context: Context, name: string, current?: User) {
  const { keepPassword, dryRun, passwordFile } = context.options;
  if (current && keepPassword) return { password_hash: current.password_hash, salt: current.salt };
  if (dryRun && passwordFile === undefined) return hashPassword(name, 'for the dry run');
  const password = await readNewPassword(context, name);
  const withSameSalt = hashPassword(name, password, current?.salt);
  const isUnchanged = withSameSalt.password_hash === current?.password_hash;
  return isUnchanged ? withSameSalt : hashPassword(name, password);
}

const isSameLogin = ({ source: _, ...current }: User, user: StoredUser): boolean =>
  canonicalJson(current) === canonicalJson(user);

interface UserChange {
  readonly command: string;
  /** The text of its step. */
  readonly change: string;
  /** Only if open logins end. */
  readonly question?: Omit<SevereAct, 'warnings'>;
  readonly done: string;
}

/** Krill reads its users only at its start. The supervisor then ends outdated logins. */
function storeUser(
  context: Context,
  name: string,
  user: StoredUser | null,
  { command, change, question, done }: UserChange,
): Promise<number> {
  const { machine, confirm, print } = context;
  const warnings = ['Krill restarts, and all users have to log in again.'];
  return changeCluster(context, {
    name: command,
    scope: servicesOnly({ krill: true }),
    desired: async () => {
      const { stored } = await readLogins(machine);
      const text = canonicalJson({ users: { ...stored, [name]: user } });
      const isChanged = text !== canonicalJson({ users: stored });
      const cluster = await currentCluster(machine, (settings) =>
        isChanged ? withRestarted(settings, ['krill']) : settings,
      );
      return { ...cluster, users: { text: new Secret(text), change } };
    },
    confirm: async () => question && confirm({ ...question, warnings }),
    finish: (_desired, steps) => print({ event: 'finished', ok: true, steps }, done),
  });
}
