/**
 * The checks that the supervisor makes before it starts Krill. A Krill that starts on an empty or
 * wrong directory creates a new repository, which would replace the real one.
 * - The sentinel is a file that names the cluster to which the shared volume belongs.
 * - The state file records whether Krill is "initialising" or "initialised".
 * - The permit is a file from `krillmanager init` that allows one initialisation.
 * - `places` has the paths of these files. A `Refusal` keeps Krill stopped, and tells the operator
 *   why.
 * - `readGuarded` reads a JSON file. It returns null if it is missing, and throws a `Refusal` if it
 *   is damaged. `openSettings` adds the defaults to stored settings.
 *
 * Invariant: Krill starts without data only for a permitted initialisation, and only on this
 * cluster's volume.
 */

import { randomUUID } from 'node:crypto';
import { readdir, rm, stat, statfs, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  type ClusterSettings,
  field,
  krillStateSchema,
  onVolume,
  openSettings,
  paths,
  recordOf,
} from '@krillmanager/core';
import { errorCode, orWhenMissing, readText } from '@krillmanager/host';
import { hasDeletedAllCas, hasRepository, listCas } from '@krillmanager/krill-data';
import { type KrillKeys, parseKrillSecrets } from './krill-secrets.ts';
import type { Places } from './paths.ts';
import { readGuarded } from './records.ts';
import { Refusal } from './refusal.ts';
import type { Permission, Supervision } from './supervision.ts';

/** Krill's directory as the operator sees it. */
const hostPath = `${paths.volume}/${onVolume.krill}`;

/** FUSE_SUPER_MAGIC of statfs(2): GlusterFS mounts are FUSE mounts. */
const fuseMagic = 0x65735546;

/** Whether the path is on a FUSE mount, as the volume is. */
export const isOnFuse = async (path: string): Promise<boolean> =>
  (await statfs(path)).type === fuseMagic;

/** @throws Refusal unless this cluster prepared the directory for Krill on its volume. */
export async function assertOwnVolume({
  places,
  clusterId,
  isVolume,
}: Pick<Supervision, 'places' | 'clusterId' | 'isVolume'>): Promise<void> {
  if (!(await isVolume(places.krill))) {
    throw new Refusal('krill-off-volume', 'its directory is not on the replicated volume', {
      todo: 'see why the volume is not mounted on this node: "krillmanager logs agent"; the files in its place are kept',
    });
  }
  const sentinel = await readGuarded(places.sentinel, sentinelSchema);
  if (sentinel === null) {
    throw new Refusal(
      'krill-unprepared',
      'the volume has no sentinel: nothing was prepared for Krill here',
      {
        todo: 'run "krillmanager init"',
      },
    );
  }
  if (sentinel.id !== clusterId) {
    throw new Refusal(
      'krill-foreign-volume',
      `the volume belongs to cluster ${sentinel.id}, not ${clusterId}`,
      {
        todo: `if ${hostPath}/guard was restored from there, remove its cluster.json and run "krillmanager init"; else find out which volume is mounted ("gluster volume info", "findmnt") and mount that of this cluster`,
      },
    );
  }
}

/**
 * Another node may just have replaced Krill's data, and renamed the old directory to `data-TIME`.
 * While a process on this node uses that directory, the GlusterFS client still resolves `data` to
 * it. Krill would then load the old data.
 * @throws Error in that case. This container's mounts are stale, too, so a new one must start
 */
export async function assertDataNotStale({ krill, data }: Places): Promise<void> {
  const inodeOf = async (path: string) =>
    (await orWhenMissing(null, stat(path, { bigint: true })))?.ino;
  const dataInode = await inodeOf(data);
  if (dataInode === undefined) return;
  for (const name of await readdir(krill)) {
    if (/^data-\d/.test(name) && (await inodeOf(`${krill}/${name}`)) === dataInode) {
      throw new Error(`this node still takes ${name} for Krill's data: starting again`);
    }
  }
}

/**
 * Tries a write. The volume reports the free space of its fullest brick, but the other bricks may
 * still be enough for a quorum.
 */
export async function hasFreeSpace({ state }: Places): Promise<boolean> {
  const guardDirectory = dirname(state);
  try {
    await writeFile(join(guardDirectory, `${probePrefix}${randomUUID()}`), 'room', { flush: true });
    return true;
  } catch (error) {
    if (isDiskFull(error)) return false;
    throw error;
  } finally {
    // Earlier probes are removed, too: a file that reached only one brick cannot be deleted until
    // it is healed.
    const probeFiles = (await readdir(guardDirectory).catch(() => [])).filter((name) =>
      name.startsWith(probePrefix),
    );
    for (const name of probeFiles)
      await rm(join(guardDirectory, name), { force: true }).catch(() => undefined);
  }
}

const probePrefix = '.room.';

export const isDiskFull = (error: unknown): boolean =>
  ['ENOSPC', 'EDQUOT'].includes(errorCode(error) ?? '');

// These schemas have only the fields that the supervisor needs, so that no other field blocks a
// start.
const sentinelSchema = recordOf<{ readonly id: string }>(() => ({ id: field.text }));
const settingsSchema = recordOf<object>(() => ({
  nodes: field.texts,
  domains: field.object(),
  krill: field.object({ mode: field.text }),
}));
const permitSchema = recordOf<object>(() => ({}));

/** @throws Refusal if the agent, the state on the volume or the data do not allow a start. */
export async function checkStartPermission(places: Places): Promise<Permission> {
  // The agent creates this file while it suspects that the cluster has removed this node.
  if ((await orWhenMissing(null, stat(places.blocked))) !== null) {
    throw new Refusal('node-doubted', 'the cluster may have gone on without this server', {
      todo: 'see "krillmanager status" here, and on the other servers',
    });
  }
  const record = await readGuarded(places.state, krillStateSchema);
  const settings = await readGuarded(places.settings, settingsSchema);
  const hasPermit = (await readGuarded(places.permit, permitSchema)) !== null;
  const state = record === null ? 'absent' : record.state;
  const configuredMode = (settings && openSettings(settings))?.krill.mode;
  const hasContent = await hasData(places.data, { state, configuredMode });
  return decideStart({ state, hasContent, hasPermit, recordedMode: record?.mode, configuredMode });
}

/**
 * Krill's data consists of CAs and a repository. In the mode "repository", it needs no CA.
 * - Once it is initialised: is the data of its mode still there? CAs may be deleted on purpose.
 * - Before that: is there any data that an initialisation would overwrite?
 */
async function hasData(
  data: string,
  { state, configuredMode }: Pick<Evidence, 'state' | 'configuredMode'>,
) {
  const isInitialised = state === 'initialised';
  if (isInitialised && configuredMode === 'repository') return hasRepository(data);
  if ((await listCas(data)).length > 0) return true;
  return isInitialised ? hasDeletedAllCas(data) : hasRepository(data);
}

interface Evidence {
  /** The recorded state. A later release may have written an unknown one. */
  readonly state: unknown;
  readonly hasContent: boolean;
  readonly hasPermit: boolean;
  /** The recorded mode of an unfinished initialisation, and the configured mode. */
  readonly recordedMode: unknown;
  readonly configuredMode: unknown;
}

/** In these modes, every step of the initialisation can be skipped if it is already done. */
const resumableModes: readonly unknown[] = ['own', 'third-party', 'repository'];

/** @throws Refusal if Krill must not start */
export function decideStart(evidence: Evidence): Permission {
  const { state, hasContent, hasPermit, recordedMode, configuredMode } = evidence;
  switch (state) {
    case 'initialised':
      if (hasContent) return 'run';
      throw new Refusal('data-empty', 'it was initialised, but its data directory is empty', {
        // Krill starts as soon as the directory has content, so a direct copy would be incomplete.
        todo: `run "krillmanager restore FILE" with a backup; copy nothing into ${hostPath}/data yourself, and do not start over`,
      });
    case 'initialising':
      if (recordedMode === configuredMode && resumableModes.includes(recordedMode)) return 'resume';
      throw new Refusal(
        'krill-init-interrupted',
        'an initialisation was interrupted and cannot be resumed',
        {
          todo: 'run "krillmanager init": it offers to start over',
          startOver: true,
        },
      );
    case 'absent':
      if (hasContent) {
        throw new Refusal(
          'krill-no-record',
          'there is a repository, but no record that it was initialised here',
          {
            todo: `restore ${hostPath}/guard/state.json, or write a new one: see "Restoring Krill's data" in /opt/krillmanager/current/docs/backup-and-restore.md`,
          },
        );
      }
      if (hasPermit) return 'initialise';
      throw new Refusal('krill-no-permit', 'no initialisation was permitted', {
        todo: 'run "krillmanager init"',
      });
    default:
      throw new Refusal(
        'krill-state-unknown',
        `its recorded state, ${JSON.stringify(state)}, is not known`,
        {
          todo: 'install the release that wrote it, on all nodes',
        },
      );
  }
}

export async function readSettings(places: Places): Promise<ClusterSettings> {
  const settings = await readGuarded(places.settings, settingsSchema);
  if (settings === null) {
    throw new Refusal('krill-unprepared', 'the volume has no settings for it', {
      todo: 'run "krillmanager init"',
    });
  }
  return openSettings(settings);
}

/** The token of Krill's administrator. */
export async function readToken(places: Places): Promise<string> {
  const token = (await orWhenMissing('', readText(places.token))).trim();
  if (token !== '') return token;
  throw new Refusal('krill-no-token', "the token of Krill's administrator is missing", {
    todo: 'run "krillmanager init": it makes another one',
  });
}

/** The keys of `krill.secretsFile`. */
export async function readSecrets(places: Places, { krill }: ClusterSettings): Promise<KrillKeys> {
  if (krill.secretsFile === undefined) return {};
  const text = await orWhenMissing(null, readText(places.secrets));
  if (text !== null) return parseKrillSecrets(text);
  throw new Refusal('krill-settings-fail', 'the volume lacks the copy of krill.secretsFile', {
    todo: `run "krillmanager init" on the server that has ${krill.secretsFile}`,
  });
}
