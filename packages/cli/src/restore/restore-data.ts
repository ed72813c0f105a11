import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { runAudit } from '@krillmanager/audit/run-audit';
import { resolveBackup } from '@krillmanager/backup/archive/fetch-backup';
import {
  describeLostChanges,
  type OpenedBackup,
  openBackup,
} from '@krillmanager/backup/archive/open-backup';
import {
  type CaAudit,
  type ClusterSettings,
  clusterSchema,
  describeAudit,
  exitCodes,
  isDeliberate,
  onVolume,
  openSettings,
  paths,
  readRecord,
  restoreSchema,
  timeoutsMs,
  UserError,
  waitAWhile,
} from '@krillmanager/core';
import { filesBelow, orWhenMissing, readText } from '@krillmanager/host';
import {
  bytesToRestore,
  describeMove,
  type KrillConf,
  type OtherParties,
  readRepositoryUris,
} from '@krillmanager/krill-data';
import {
  type Desired,
  formerDataOnly,
  KrillDoesNotStart,
  listFormerData,
  restoreOnly,
} from '@krillmanager/plan';
import {
  checkKrillConf,
  checkUsers,
  describeKrillConf,
  describeLeftBehind,
  openKrillConf,
  withKrillConf,
} from '@krillmanager/restore/bring-settings';
import {
  compareData,
  type DataChange,
  describeChange,
  refuseOtherNames,
} from '@krillmanager/restore/compare-data';
import { describeOthers, originalMustBeOff } from '@krillmanager/restore/describe-others';
import { appliedSecrets } from '@krillmanager/trial/settings-risks';
import { changeCluster } from '../run/change-cluster.ts';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';
import { checkNames } from '../status/check-names.ts';
import { settingsChange, withoutStop } from './settings-change.ts';

/** Replaces Krill's data by that of a backup, or of a plain Krill that moves into this cluster. */
export async function restoreData(context: Context, file: string): Promise<number> {
  const { machine, options, log } = context;
  // A server without a cluster is reported before the file is read.
  const { settings } = await currentCluster(machine);
  return machine.withWorkDirectory(async (work) => {
    log(`Checking ${file} …`);
    const backup = await openBackup(resolveBackup(file), work, settings.proxy);
    const { conf, change, others, gone, losses, inherits } = await assessBackup(
      context,
      backup,
      work,
      settings,
    );
    const newSettings = await settingsChange(machine, settings, conf);
    if (options.dryRun && !options.json) machine.stdout.write(`${losses.join('\n')}\n`);
    // --yes skips the question that lists the losses, and a run after an interruption no longer knows who was removed.
    else if (options.yes) losses.forEach(log);
    const result = {
      ...change,
      others,
      removedOthers: gone,
      lostChanges: backup.lostChanges,
      ...(conf && { keysLeft: Object.fromEntries(conf.left) }),
    };
    const { data, trustAnchor, madeAtMs, secrets } = backup;
    const from = { data, trustAnchor, madeAtMs, ...(inherits && { secrets }) };
    const id = randomUUID();
    const bytes = await bytesToRestore(data);
    let isVerified = true;
    await changeCluster(context, {
      name: 'restore',
      scope: restoreOnly({
        id,
        from,
        bytes,
        cas: others.withParents,
        hasSettings: newSettings !== null,
      }),
      desired: () => newSettings?.desired() ?? currentCluster(machine, withoutStop),
      planFields: result,
      confirm: () =>
        context.confirm({ what: "Replacing Krill's data", warnings: losses, word: 'restore' }),
      warn: (_step, what) => log(what),
      isConfirmed: ({ kind }) => kind === 'data.replace' || kind === 'parents.rejoin',
      finish: async (_desired, steps) => {
        isVerified = await printRestored(context, result, steps);
      },
    }).catch((error: unknown) => rollBack(context, id, newSettings?.former, error));
    return isVerified ? exitCodes.ok : exitCodes.notVerified;
  });
}

/** Tries the data, and finds what its restore changes. @throws UserError if it cannot work here */
async function assessBackup(
  { machine, options, log }: Context,
  backup: OpenedBackup,
  work: string,
  settings: ClusterSettings,
) {
  const { domains, nodes } = settings;
  // A repository with other URIs is refused before the trial, which takes long.
  const uris = await readRepositoryUris(backup.data);
  if (uris !== null) refuseOtherNames(uris, settings);
  const conf = await openKrillConf(backup, options.krillConf);
  log('Trying it with a Krill that has no network …');
  const target = { ...settings, krill: withKrillConf(settings.krill, conf) };
  if (conf !== null) await checkKrillConf(conf, target, settings, machine);
  const { formerAddress, warnings, others, gone } = await machine.dryRunData(backup, work, target);
  const change = await compareData(backup, settings, machine.krillData);
  const notes = [...warnings, ...(await checkNames(domains, nodes, machine.network.resolve))];
  for (const note of notes) log(`! ${note}`);
  const cluster = await readRecord(machine.files, onVolume.cluster, clusterSchema);
  const isForeign = backup.cluster !== cluster?.id;
  // The cluster inherits the secrets in the backup of another cluster or Krill, such as its admin token.
  const inherits = isForeign && (await orWhenMissing([], filesBelow(backup.secrets))).length > 0;
  // The backup's users are taken over only if the cluster has none of its own.
  if (inherits && (await machine.files.read(onVolume.krillUsers)) === null)
    await checkUsers(backup, target, (await appliedSecrets(target, machine.files)) ?? '', machine);
  const hasRemotePeer = others.withParents.length > 0 || settings.krill.mode === 'third-party';
  const former = await readFormerSettings(backup);
  const losses = [
    ...describeChange(change),
    ...describeLostChanges(backup),
    ...(isForeign && hasRemotePeer ? [originalMustBeOff] : []),
    ...describeOthers(others, gone),
    ...describeMove(formerAddress ?? addressOfRepository(former, conf, settings), domains),
    ...(inherits && backup.cluster !== null ? [inheritedSecretsWarning] : []),
    ...(isForeign && former !== null ? describeLeftBehind(former, settings) : []),
    ...describeKrillConf(conf),
  ];
  return { conf, change, others, gone, losses, inherits };
}

/** @returns null for a plain Krill */
async function readFormerSettings({ secrets }: OpenedBackup): Promise<ClusterSettings | null> {
  const text = await orWhenMissing(null, readText(join(secrets, onVolume.settings)));
  return text === null ? null : openSettings(JSON.parse(text));
}

/** Only a CA records Krill's address in the data. @returns null if it is unknown, or that of this cluster */
function addressOfRepository(
  former: ClusterSettings | null,
  conf: KrillConf | null,
  { krill, domains }: ClusterSettings,
): string | null {
  if (krill.mode !== 'repository') return null;
  const name = former?.domains.krill ?? conf?.name;
  return name && name !== domains.krill ? `https://${name}/` : null;
}

const inheritedSecretsWarning =
  "the backup is from another cluster: its administrator's token, private TLS CA, certificate and ACME account replace those of this one, unless this one has given them up";

/**
 * @param former the settings from before, if the restore changes them
 * @throws in any case: the error, or one that says what was done
 */
async function rollBack(
  context: Context,
  id: string,
  former: (() => Promise<Desired>) | undefined,
  error: unknown,
): Promise<never> {
  const { machine, log } = context;
  if (!(error instanceof KrillDoesNotStart)) throw error;
  const record = await readRecord(machine.files, onVolume.restore, restoreSchema);
  if (record?.id !== id || record.before === null) throw error;
  log(`✗ ${error.message}\nRolling back to Krill's previous data …`);
  await changeCluster(context, {
    name: 'restore',
    scope: formerDataOnly(id, former !== undefined),
    desired: former ?? (() => currentCluster(machine, withoutStop)),
    finish: () => undefined,
  });
  const what = former === undefined ? 'data' : 'data and settings';
  throw new UserError(`${error.message}. It runs with its former ${what} again`, {
    hint: 'see why in "krillmanager logs krill", or take another backup',
    cause: error,
  });
}

/**
 * "Restored." means that relying parties get the ROAs.
 * @returns false if that is not known
 * @throws UserError if they do not
 */
async function printRestored(
  context: Context,
  change: DataChange & { readonly others: OtherParties; readonly removedOthers: readonly string[] },
  steps: number,
) {
  const { machine, log, print } = context;
  // The operator has to act on this now. No later command can name those who were removed.
  const { others, removedOthers } = change;
  const reminders = describeOthers(
    { ...others, withParents: [] },
    removedOthers,
    removedOthers.length,
  );
  for (const line of reminders) log(`! ${line}`);
  log('Checking the ROAs …');
  let audit = await runAudit(context).catch(() => null);
  const isSettled = async (): Promise<boolean> => {
    if (audit?.cas.every(isRestored) && audit.summary.pending === 0) return true;
    audit = await runAudit(context).catch(() => null);
    return false;
  };
  await waitAWhile(isSettled, {
    clock: machine.clock,
    timeoutMs: timeoutsMs.roasValid,
    everyMs: 3000,
  });
  if (!audit?.cas.every(isRestored)) {
    const auditText = audit === null ? 'the audit fails' : describeAudit(audit.summary, null);
    throw new UserError(`the data is restored, but is not healthy: ${auditText}`, {
      hint: '"krillmanager audit" says what is wrong',
    });
  }
  const record = await readRecord(machine.files, onVolume.restore, restoreSchema);
  const cleanupHints = (await listFormerData(machine)).map(
    (path) =>
      `Former data is in ${paths.volume}/${path}. It holds keys: remove it once the cluster is healthy.\n`,
  );
  if (record?.before)
    cleanupHints.push(`Then remove ${paths.volume}/${onVolume.formerSecrets}, too.\n`);
  const result = { event: 'finished', ok: true, steps, ...change, before: record?.before ?? null };
  const roas = describeAudit(audit.summary, null);
  const doubt = describeDoubt(audit.cas, audit.summary.pending);
  const headline =
    doubt === null
      ? 'Restored.'
      : `Restored, but not verified. ${doubt}\nThe restore is complete: do not run it again.`;
  if (audit.summary.problems?.length)
    log('! not all that is configured is valid: see "krillmanager audit"');
  print(
    { ...result, verified: doubt === null, audit: audit.summary },
    `${headline}\n${roas}.\n${cleanupHints.join('')}`,
  );
  return doubt === null;
}

/** A ROA may be invalid on purpose, for returned addresses or a suspended child. No restore makes it valid. */
const isRestored = ({ reasons, cannotSign }: CaAudit): boolean =>
  cannotSign === null && reasons.every(isDeliberate);

/** An unreachable parent is no fault of the restore, and a second restore would not repair it. */
function describeDoubt(cas: readonly CaAudit[], pendingCount: number): string | null {
  const ca = cas.find(({ unchecked }) => unchecked !== null);
  if (ca !== undefined)
    return `CA ${ca.handle} is not checked: ${ca.unchecked}\nRepair that, and run "krillmanager audit".`;
  if (pendingCount === 0) return null;
  return 'Another repository has not published the data yet. "krillmanager status" shows a problem if that takes over an hour.';
}
