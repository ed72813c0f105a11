/**
 * The steps that back up, restore and reissue Krill's data. `files` is the shared volume.
 *
 * A restore stages the data (copies it beside Krill's directory) while Krill runs, and then swaps the directories.
 * `data.return` is its rollback. The steps save their progress in the restore record, under the `id` of the run: `done`
 * is the last completed step, and `before` is the path of the former data.
 *
 * Invariant: the directories are swapped only while this command holds Krill's locks, so no Krill
 * can run on any node. Replaced data is moved aside, and never deleted.
 */

import {
  heldTogether,
  manifestRenewalMs,
  messageOf,
  onVolume,
  paths,
  type ReissueOrder,
  type RestoreRecord,
  readRecord,
  readReissued,
  restoreSchema,
  rootOnly,
  timeoutsMs,
  type UnpackedData,
  UserError,
  until,
  type VolumeFiles,
} from '@krillmanager/core';
import { acceptUpdate, awaitPublished, awaitServed } from '../observe/await-clients.ts';
import type { Handlers, StepContext } from './handler.ts';
import { inheritSecrets, rollBackSecrets, saveSecretsForRollback } from './inherit-secrets.ts';
import { krillOnly, listFormerData, moveDataAside } from './krill.ts';

export type DataStep = Readonly<
  | { kind: 'backup.make'; directory: string }
  /** `restored` is the data directory that will replace Krill's. */
  | { kind: 'roas.save'; restored: string }
  | { kind: 'configuration.save'; id: string }
  | { kind: 'data.stage'; id: string; from: UnpackedData }
  | { kind: 'data.replace'; id: string; from: UnpackedData; destructive: true }
  | { kind: 'session.await'; id: string }
  | { kind: 'objects.reissue'; id: string }
  /** `id` is absent if the step is not part of a restore. */
  | { kind: 'parents.rejoin'; id?: string; cas: readonly string[]; destructive: true }
  | { kind: 'data.return'; id: string }
>;

export const dataHandlers: Handlers<DataStep> = {
  'backup.make': {
    describe: ({ directory }) => `make a backup in ${directory}`,
    apply: async ({ directory }, { ports, progress }) => {
      const tryBackup = async (): Promise<boolean> => {
        if ((await ports.backUp(directory)) === 'made') return true;
        progress('another backup is being made');
        return false;
      };
      await until(tryBackup, {
        clock: ports.clock,
        timeoutMs: timeoutsMs.otherBackup,
        everyMs: 5000,
        what: 'the end of another backup',
      });
    },
  },
  'roas.save': {
    describe: () => 'export the current ROAs to a file',
    apply: ({ restored }, { ports, warn, progress }) => ports.saveRoas(restored, warn ?? progress),
  },
  'configuration.save': {
    describe: () => "write the settings of the krill.conf to this server's configuration",
    apply: async ({ id }, { ports: { saveConfiguration, files }, desired, warn }) => {
      // A failure is only a warning, because the next step, `parents.rejoin`, is urgent.
      await saveConfiguration(desired).catch((error: unknown) =>
        warn?.(`! ${paths.configuration} may be outdated: ${messageOf(error)}`),
      );
      await recordCompletion(files, id, 'configuration.save');
    },
  },
  'data.stage': {
    describe: () => 'copy the restored data to the volume, while Krill keeps its current data',
    apply: ({ id, from }, context) => stageData(id, from, context),
  },
  'data.replace': {
    describe: () => 'stop Krill and replace its data; the old data stays on the volume',
    ask: () => ({ title: "Replacing Krill's data", word: 'restore' }),
    apply: ({ id, from }, context) => replaceData(id, from, context),
  },
  'session.await': {
    describe: () => 'wait until all nodes serve the restored repository',
    apply: async ({ id }, context) => {
      await awaitSession(context);
      const { files } = context.ports;
      await recordCompletion(files, id, 'session.await');
    },
  },
  // A parent may know a newer key of our CA than the backup has. When the CA leaves and rejoins,
  // the parent revokes the CA's certificates.
  'parents.rejoin': {
    describe: () =>
      "remove and re-add each parent that knows a newer key of its CA; that parent revokes the CA's certificates",
    ask: () => ({ title: 'Joining parents again', word: 'restore' }),
    apply: async ({ id, cas }, { ports: { rejoinParents, files }, progress }) => {
      await rejoinParents(cas, progress);
      if (id === undefined) return;
      await recordCompletion(files, id, 'parents.rejoin');
    },
  },
  'objects.reissue': {
    describe: () => 'reissue the manifests of all CAs',
    apply: ({ id }, context) => reissue(id, context),
  },
  'data.return': {
    describe: () => 'stop Krill and roll back to its data from before the restore',
    apply: ({ id }, context) => rollBackData(id, context),
  },
};

/**
 * The copy gets a new RRDP session and higher manifest numbers. Otherwise relying parties would
 * refuse it as older than what they have.
 */
async function stageData(id: string, from: UnpackedData, context: StepContext): Promise<void> {
  const { krillData, files, clock } = context.ports;
  const stagedAtMs = clock.now();
  const schedule = renewalSchedule(stagedAtMs, context.desired);
  await krillData.stage(from, schedule, stagingReporter(stagedAtMs, context));
  await writeRestoreRecord(files, { id, done: 'data.stage', stagedAtMs, before: null });
}

/** `issuedBeforeMs` is a duration: Krill renews a manifest this long before it expires. */
const renewalSchedule = (nowMs: number, { settings }: StepContext['desired']) => ({
  nowMs,
  issuedBeforeMs: manifestRenewalMs(settings),
});

/** Besides copying, the staging may compare files with Krill's own, and link the equal ones. */
function stagingReporter(startedAtMs: number, { ports: { clock }, progress }: StepContext) {
  let reportedAtMs = startedAtMs;
  return (copiedCount: number, totalCount: number, phase?: 'comparing' | 'linking') => {
    if (phase) return progress(`${phase} ${totalCount} files in the bricks`);
    if (clock.now() - reportedAtMs < 2000) return;
    reportedAtMs = clock.now();
    progress(`${copiedCount} of ${totalCount} files`);
  };
}

/** This is a single step, because it holds Krill's locks throughout. Later steps start Krill again. */
async function replaceData(
  id: string,
  from: UnpackedData,
  { ports, desired }: StepContext,
): Promise<void> {
  const { swarm, files, krillData } = ports;
  const record = await readRestoreRecord(files, id);
  await swarm.removeService('krill');
  const locks = await ports.holdKrill(timeoutsMs.krillEnded);
  try {
    // Krill kept running during the staging, so it may have issued newer manifests since.
    // Their staged copies are marked as outdated, so that the restored Krill reissues them.
    await krillData.outdateChanged(record.stagedAtMs);
    const formerDataPath = await moveDataAside(ports);
    locks.requireHeld();
    await makeLiveData(files, onVolume.krillRestored);
    const canRollBack = formerDataPath !== null;
    if (canRollBack) await saveSecretsForRollback(files);
    else await files.remove(onVolume.formerSecrets);
    // Clients of the backed-up cluster rely on its trust anchor, admin token and TLS keys.
    await krillData.putTrustAnchor(from);
    await inheritSecrets((path) => krillData.readSecret(from, path), desired.settings, ports);
    await files.write(onVolume.krillState, JSON.stringify({ state: 'initialised' }), krillOnly);
    await writeRestoreRecord(files, { ...record, done: 'data.replace', before: formerDataPath });
  } finally {
    await locks.release();
  }
}

/** Renames a directory beside Krill's to "data", the one that Krill uses. */
const makeLiveData = (files: VolumeFiles, path: string): Promise<void> =>
  files.rename(path, 'data');

async function rollBackData(id: string, { ports, desired, progress }: StepContext): Promise<void> {
  const { swarm, files, krillData, clock } = ports;
  const record = await readRestoreRecord(files, id);
  if (record.before === null) throw new Error('Krill had no data before');
  // Krill's user could have forged the record, so the path in it has to be validated.
  if (!(await listFormerData(ports)).includes(record.before))
    throw new Error(`${onVolume.restore} names no former data of Krill`);
  await swarm.removeService('krill');
  const locks = await ports.holdKrill(timeoutsMs.krillEnded);
  try {
    // The restored Krill may have published before it crashed. Relying parties would then refuse
    // the lower manifest numbers of the former data, so these are raised.
    await krillData
      .raiseFormer(record.before, renewalSchedule(clock.now(), desired))
      .catch((error: unknown) =>
        progress(`its manifest numbers are not raised: ${messageOf(error)}`),
      );
    // The restored data stays, too, because it shows why Krill has failed.
    await moveDataAside(ports);
    locks.requireHeld();
    await rollBackSecrets(files);
    await makeLiveData(files, record.before);
    await writeRestoreRecord(files, { ...record, done: 'data.return', before: null });
  } finally {
    await locks.release();
  }
}

/**
 * Waits until all nodes serve the restored repository. Nodes hold back an update that removes many objects. This
 * accepts such an update of the new session, because the operator has confirmed the restore.
 */
async function awaitSession({ ports, desired, progress }: StepContext): Promise<void> {
  const version = await awaitPublished(ports, progress);
  await awaitServed(version, ports, {
    nodes: desired.nodes,
    hint: 'Krill runs with the restored data; see "krillmanager status"',
    progress,
    onPoll: async (statusByNode) => {
      const holdingNodes = [...statusByNode].filter(
        ([, { held }]) => held?.session === version.session,
      );
      // The nodes may hold different serials. They are merged, so that one acceptance covers all.
      const held = heldTogether(new Map(holdingNodes));
      if (held === null) return;
      await acceptUpdate(ports.files, held.update);
    },
  });
}

/** Leaves the order on the volume, where the next supervisor of Krill finds it. */
export const orderReissue = (
  order: ReissueOrder,
  files: Pick<VolumeFiles, 'write'>,
): Promise<void> => files.write(onVolume.reissueOrder, JSON.stringify(order), krillOnly);

/**
 * Orders Krill's supervisor to reissue all manifests, and waits until the nodes serve the result.
 * The supervisor is the process that runs Krill in its container. It gets the job, because the
 * reissue continues long after this command has ended (docs/adr/0035).
 */
async function reissue(id: string, { ports, desired, progress }: StepContext): Promise<void> {
  const { files, clock } = ports;
  const hint = 'see "krillmanager status"';
  await orderReissue({ id, atMs: clock.now() }, files);
  progress('waiting for Krill …');
  await until(async () => (await readReissued(files)) === id, {
    clock,
    timeoutMs: timeoutsMs.published,
    everyMs: 1000,
    what: 'Krill to reissue its manifests',
    hint,
  });
  // If Krill publishes in a third party's repository, our nodes have no manifests to serve.
  if (desired.settings.krill.mode === 'third-party') return;
  await awaitServed(await awaitPublished(ports, progress), ports, {
    nodes: desired.nodes,
    hint,
    progress,
    onPoll: (statusByNode) => {
      const isUpdateHeld = heldTogether(statusByNode) !== null;
      if (!isUpdateHeld) return;
      throw new UserError(
        'the nodes serve no new manifests, because they hold an update that removes many objects',
        { hint },
      );
    },
  });
}

const writeRestoreRecord = (files: VolumeFiles, restore: RestoreRecord): Promise<void> =>
  files.write(onVolume.restore, JSON.stringify(restore), rootOnly);

async function recordCompletion(files: VolumeFiles, id: string, done: RestoreRecord['done']) {
  await writeRestoreRecord(files, { ...(await readRestoreRecord(files, id)), done });
}

async function readRestoreRecord(files: VolumeFiles, id: string): Promise<RestoreRecord> {
  const record = await readRecord(files, onVolume.restore, restoreSchema);
  if (record?.id === id) return record;
  throw new Error('another restore has replaced the copied data');
}
