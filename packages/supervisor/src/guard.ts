/**
 * Decides whether Krill may run, initialise, or resume an initialisation. A Krill that starts on an
 * empty directory creates a new repository, which would replace the real one. A `StartRefusal` keeps
 * Krill stopped, and tells the operator why.
 *
 * Invariant: Krill starts without data only for an initialisation that `krillmanager init` has
 * allowed with a permit file.
 */

import { stat } from 'node:fs/promises';
import { krillStateSchema, openSettings, recordOf } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { hasDeletedAllCas, hasRepository, listCas } from '@krillmanager/krill-data';
import { settingsSchema } from './guard-settings.ts';
import { hostPath } from './guard-volume.ts';
import type { KrillPaths } from './paths.ts';
import { readVolumeRecord } from './records.ts';
import { StartRefusal } from './refusal.ts';
import type { Permission } from './supervision.ts';

const permitSchema = recordOf(() => ({}));

/** @throws StartRefusal if the agent, the state on the volume or the data do not allow a start. */
export async function checkStartPermission(paths: KrillPaths): Promise<Permission> {
  // The agent creates this file while it suspects that the cluster has removed this node.
  if ((await orWhenMissing(null, stat(paths.blocked))) !== null) {
    throw new StartRefusal('node-doubted', 'this server may no longer be a member of the cluster', {
      todo: 'see "krillmanager status" here, and on the other servers',
    });
  }
  // Each read returns null for a missing file, and throws a StartRefusal for a damaged one.
  const record = await readVolumeRecord(paths.state, krillStateSchema);
  const settings = await readVolumeRecord(paths.settings, settingsSchema);
  const hasPermit = (await readVolumeRecord(paths.permit, permitSchema)) !== null;
  const state = record === null ? 'absent' : record.state;
  const configuredMode = (settings && openSettings(settings))?.krill.mode;
  const hasContent = await hasData(paths.data, { state, configuredMode });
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

/** @throws StartRefusal if Krill must not start */
export function decideStart(evidence: Evidence): Permission {
  const { state, hasContent, hasPermit, recordedMode, configuredMode } = evidence;
  switch (state) {
    case 'initialised':
      if (hasContent) return 'run';
      throw new StartRefusal('data-empty', 'it was initialised, but its data directory is empty', {
        // Krill starts as soon as the directory has content, so a direct copy would be incomplete.
        todo: `run "krillmanager restore FILE" with a backup; copy nothing into ${hostPath}/data yourself, and do not start over`,
      });
    case 'initialising':
      if (recordedMode === configuredMode && resumableModes.includes(recordedMode)) return 'resume';
      throw new StartRefusal(
        'krill-init-interrupted',
        'an initialisation was interrupted and cannot be resumed',
        {
          todo: 'run "krillmanager init": it offers to start over',
          startOver: true,
        },
      );
    case 'absent':
      if (hasContent) {
        throw new StartRefusal(
          'krill-no-record',
          'there is a repository, but no record that it was initialised here',
          {
            todo: `restore ${hostPath}/guard/state.json, or write a new one: see "What a restore changes" in /opt/krillmanager/current/docs/backup-details.md`,
          },
        );
      }
      if (hasPermit) return 'initialise';
      throw new StartRefusal('krill-no-permit', 'no initialisation was permitted', {
        todo: 'run "krillmanager init"',
      });
    default:
      throw new StartRefusal(
        'krill-state-unknown',
        `its recorded state, ${JSON.stringify(state)}, is not known`,
        { todo: 'install the release that wrote it, on all nodes' },
      );
  }
}
