import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { decodeText, mebibyte, Secret, usageError } from '@krillmanager/core';
import { errorCode } from './read-text.ts';

const maxBytes = mebibyte;

/** A file of settings or keys. @throws as readFile does, and EFBIG if it is too large for one */
export async function readSmallFile(file: string): Promise<Uint8Array> {
  await using opened = await open(file);
  return await readToLimit(opened);
}

/** A pipe or a device has no size, so it is read to find that out. */
async function readToLimit(opened: FileHandle): Promise<Uint8Array> {
  const bytes = Buffer.alloc(maxBytes + 1);
  for (let length = 0; length < bytes.length;) {
    const { bytesRead } = await opened.read(bytes, length, bytes.length - length, null);
    if (bytesRead === 0) return bytes.subarray(0, length);
    length += bytesRead;
  }
  throw Object.assign(new Error(tooLarge), { code: 'EFBIG' });
}

const tooLarge = 'it is too large: the limit is 1 MiB';

/** Why a file cannot be read, in short. */
export const whyUnreadable = (error: unknown): string =>
  errorCode(error) === 'EFBIG' ? tooLarge : String(errorCode(error));

/** The text of a file that a configuration key names. @throws UserError (usage) */
export async function readGivenFile(key: string, file: string): Promise<string> {
  try {
    return decodeText(await readSmallFile(file));
  } catch (cause) {
    const because = `${key}: cannot read ${file}: ${whyUnreadable(cause)}`;
    throw usageError(because, 'write it, or correct its name', cause);
  }
}

const othersMask = 0o077;

/**
 * The text of a file that only its owner can read, which must be the current user.
 * @param what names the file: an option or a configuration key
 * @throws UserError (usage)
 */
export async function readSecretFile(what: string, file: string): Promise<string> {
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  await using opened = await open(file, flags).catch((cause: unknown) => {
    const code = errorCode(cause);
    const hint =
      code === 'ELOOP' ? 'give the file itself, not a link' : 'write it, or correct its name';
    throw usageError(`${what}: ${file} cannot be read: ${code}`, hint, cause);
  });
  const { mode, uid } = await opened.stat();
  const isOurs = uid === (process.getuid?.() ?? uid);
  if (!isOurs || (mode & othersMask) !== 0 || (mode & constants.S_IFMT) !== constants.S_IFREG) {
    const modeText = `${(mode & 0o7777).toString(8).padStart(4, '0')}, owner ${uid}`;
    throw usageError(
      `${what}: ${file} can be read by others (mode ${modeText})`,
      `chown root ${file}; chmod 600 ${file}`,
    );
  }
  return await readToLimit(opened).then(decodeText, (cause: unknown) => {
    throw usageError(
      `${what}: cannot read ${file}: ${whyUnreadable(cause)}`,
      'name the file with the secret',
      cause,
    );
  });
}

const minSecretLength = 32;
const option = '--join-secret-file';

/**
 * The secrets by which a master and its slaves recognise each other, one on each line.
 * @throws UserError (usage)
 */
export async function readJoinSecrets(
  file: string,
  read = readSecretFile,
): Promise<readonly Secret[]> {
  const lines = (await read(option, file)).trim().split(/\s*\n\s*/);
  if (lines.every((line) => /^[\x21-\x7e]+$/.test(line) && line.length >= minSecretLength))
    return lines.map((line) => new Secret(line));
  throw usageError(
    `${option}: ${file} ${lines.length > 1 ? 'has a line that is' : 'holds'} no secret`,
    `a secret is one word of ${minSecretLength} characters or more: openssl rand -hex 32 > ${file}`,
  );
}
