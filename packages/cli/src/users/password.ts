import { randomBytes, scryptSync } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { password as askPassword } from '@inquirer/prompts';
import { usageError } from '@krillmanager/core';
import type { Context } from '../run/context.ts';

/** Krill checks a password by two rounds of scrypt with these parameters. */
export function hashPassword(
  name: string,
  password: string,
  salt = randomBytes(32).toString('hex'),
) {
  const hash = (secret: string | Buffer, roundSalt: string | Buffer): Buffer =>
    scryptSync(secret, roundSalt, 32, { N: 2 ** 13, r: 8, p: 1 });
  const first = hash(password.trim().normalize('NFKC'), `krill-lagosta-${name}`);
  return { password_hash: hash(first, Buffer.from(salt, 'hex')).toString('hex'), salt };
}

/** From the terminal, or else from standard input. */
export const inputPassword = (prompt: string): Promise<string> =>
  process.stdin.isTTY
    ? askPassword({ message: prompt }, { output: process.stderr })
    : text(process.stdin);

/** Krill does not limit the attempts to log in. */
const minPasswordLength = 12;

/** @throws UserError (usage) */
export async function readNewPassword({ machine, options }: Context, name: string) {
  const { passwordFile: file, input } = options;
  const isTyped = file === undefined && process.stdin.isTTY;
  const sources = 'type it at a terminal, pipe it in, or name a file with --password-file';
  if (isTyped && input === false) throw usageError('--no-input forbids to ask for it', sources);
  const typedText = await (file === undefined
    ? inputPassword(`Password of ${name}:`)
    : machine.readSecretFile('--password-file', file));
  const password = typedText.trim();
  if (password === '') throw usageError('the password is empty', sources);
  // Krill's web interface encodes other characters in a way that Krill refuses.
  if (password.length < minPasswordLength || !/^[\x20-\x7e]+$/.test(password)) {
    throw usageError(
      `the password must be one line of ${minPasswordLength} or more ASCII characters`,
      '"openssl rand -hex 24" makes one',
    );
  }
  if (isTyped && (await inputPassword('The same again:')).trim() !== password)
    throw usageError('the two passwords differ', 'nothing was changed; run the command again');
  return password;
}
