import { parseArgs } from 'node:util';
import { exitCodes, messageOf, usageError } from '@krillmanager/core';
import type { Context } from '../run/context.ts';
import { hashPassword, inputPassword } from '../users/password.ts';

/** Whether the arguments are those of `krillc config user`, and not of its help. */
export const asksForUser = (argv: readonly string[]): boolean =>
  argv.some((word, at) => word === 'config' && argv[at + 1] === 'user') &&
  !argv.some((word) => ['--help', '-h', 'help'].includes(word));

const example = 'krillc config user --id joe@example.net >> /etc/krillmanager/secrets.toml';

/**
 * `krillc config user`. Krill's own needs a terminal, which its container has not, and it loses
 * the value of `--attr`. This one also works before there is a cluster.
 */
export async function configUser({ machine }: Context, argv: readonly string[]): Promise<number> {
  const { id, role } = parse(argv);
  const given = await inputPassword(`Password of ${id}:`);
  if (given.trim() === '') throw usageError('the password is empty', 'type one, or pipe it in');
  machine.stdout.write(userTable(id, given, role));
  return exitCodes.ok;
}

function parse(argv: readonly string[]): { id: string; role: string | undefined } {
  const options = { id: { type: 'string' }, attr: { type: 'string', short: 'a' } } as const;
  try {
    const { id, attr } = parseArgs({ args: [...argv], options, allowPositionals: true }).values;
    if (!id?.trim() || id.includes(':')) throw new Error('--id needs a name without ":"');
    const role = attr && /^role=(.+)$/.exec(attr)?.[1];
    if (attr !== undefined && !role) throw new Error('--attr takes only role=NAME');
    return { id: id.trim().normalize('NFKC'), role };
  } catch (cause) {
    throw usageError(`config user: ${messageOf(cause)}`, example, cause);
  }
}

/** A table of krill.conf. */
function userTable(id: string, password: string, role?: string): string {
  const keys = hashPassword(id, password);
  const lines = Object.entries({ ...keys, ...(role && { role }) }).map(
    ([key, value]) => `${key} = ${JSON.stringify(value)}\n`,
  );
  return `\n[auth_users.${JSON.stringify(id)}]\n${lines.join('')}`;
}
