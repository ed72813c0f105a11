/**
 * Reads the settings and secrets that Krill needs to start.
 *
 * Invariant: a missing required file causes a `StartRefusal`, which keeps Krill stopped and tells the
 * operator what to do.
 */

import {
  type ClusterSettings,
  field,
  openSettings,
  recordOf,
  type StoredUsers,
  storedUsersSchema,
} from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import { type KrillKeys, parseKrillSecrets } from '@krillmanager/krill-data/krill-secrets';
import type { KrillPaths } from './paths.ts';
import { readVolumeRecord } from './records.ts';
import { StartRefusal } from './refusal.ts';

/** Has only the fields that the supervisor needs, so that no other field blocks a start. */
export const settingsSchema = recordOf(() => ({
  nodes: field.texts,
  domains: field.object({}),
  krill: field.object({ mode: field.text }),
}));

/** The stored settings, with defaults added. */
export async function readSettings(paths: KrillPaths): Promise<ClusterSettings> {
  const settings = await readVolumeRecord(paths.settings, settingsSchema);
  if (settings === null) {
    throw new StartRefusal('krill-unprepared', 'the volume has no settings for it', {
      todo: 'run "krillmanager init"',
    });
  }
  return openSettings(settings);
}

/** The token of Krill's administrator. */
export async function readToken(paths: KrillPaths): Promise<string> {
  const token = (await orWhenMissing('', readText(paths.token))).trim();
  if (token !== '') return token;
  throw new StartRefusal('krill-no-token', "the token of Krill's administrator is missing", {
    todo: 'run "krillmanager init": it makes another one',
  });
}

/** What `users add` and `users remove` have decided. */
export const readUsers = async (paths: KrillPaths): Promise<StoredUsers> =>
  (await readVolumeRecord(paths.users, storedUsersSchema))?.users ?? {};

/** The keys of `krill.secretsFile`. */
export async function readSecrets(
  paths: KrillPaths,
  { krill }: ClusterSettings,
): Promise<KrillKeys> {
  if (krill.secretsFile === undefined) return {};
  const text = await orWhenMissing(null, readText(paths.secrets));
  if (text !== null) return parseKrillSecrets(text);
  throw new StartRefusal('krill-settings-fail', 'the volume lacks the copy of krill.secretsFile', {
    todo: `run "krillmanager init" on the server that has ${krill.secretsFile}`,
  });
}
