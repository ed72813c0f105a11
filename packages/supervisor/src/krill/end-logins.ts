/**
 * Ends open logins that their users should no longer have.
 *
 * A login of Krill is a token with a name and a role, encrypted with one key for all users.
 * Krill does not check whether its user still exists. So only a new key ends a login at once, and
 * that ends all others, too. Krill makes a key at its start if there is none.
 *
 * Invariant: the file beside the key lists all who may have got a token under that key. It is in the
 * same directory, so that the two are removed together.
 */

import { mkdir, readdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { configuredUsers, contentHash, onVolume } from '@krillmanager/core';
import { orWhenMissing, readText, writeDurably } from '@krillmanager/host';
import type { KrillKeys } from '@krillmanager/krill-data/krill-secrets';

const listName = 'krillmanager-users';

/** One fingerprint for each user, over its password and role. All users of OpenID Connect share one. */
const fingerprintsOf = (keys: KrillKeys): readonly string[] =>
  keys['auth_type'] === 'openid-connect'
    ? ['openid-connect']
    : Object.entries(configuredUsers(keys)).map(contentHash).sort();

/**
 * Call it before Krill starts with these keys of krill.conf.
 * @returns whether it has ended the logins
 */
export async function endOutdatedLogins(
  data: string,
  keys: KrillKeys,
  signal: AbortSignal,
): Promise<boolean> {
  const directory = join(data, basename(onVolume.krillLogins));
  const listPath = join(directory, listName);
  const fingerprints = fingerprintsOf(keys);
  const text = await orWhenMissing(null, readText(listPath));
  if (text === fingerprints.join('\n')) return false;
  const names = await orWhenMissing([], readdir(directory));
  const keyFiles = names.filter((name) => !name.startsWith(listName));
  if (text === null && keyFiles.length === 0 && fingerprints.length === 0) return false;
  // Without the list, anyone may have a token. With it, a token is outdated if its user was removed or changed.
  const isOutdated = text?.split('\n').some((each) => !fingerprints.includes(each)) ?? true;
  signal.throwIfAborted();
  await mkdir(directory, { recursive: true, mode: 0o700 });
  for (const name of isOutdated ? keyFiles : [])
    await rm(join(directory, name), { recursive: true });
  // This write syncs the directory, so the removal of the key is durable before the new list appears.
  await writeDurably(listPath, fingerprints.join('\n'), { mode: 0o600, signal });
  return isOutdated && keyFiles.length > 0;
}
