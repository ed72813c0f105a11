import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import { refuseNewCleartext } from '@krillmanager/backup/retention/cleartext-remote';
import {
  type ClusterSettings,
  describeFault,
  exitCodes,
  formerDefaultsFault,
  membersOnly,
  messageOf,
  paths,
  statusOfAll,
  UserError,
  usageError,
  whichKrillPage,
} from '@krillmanager/core';
import type { InstalledRelease } from '@krillmanager/host';
import { loadSettings } from '@krillmanager/host';
import {
  afterBackup,
  everything,
  mirrorOnly,
  releaseOnly,
  UnfitRelease,
  type WantedRelease,
} from '@krillmanager/plan';
import { changeCluster } from '../run/change-cluster.ts';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';
import { requireRole } from '../run/require-role.ts';
import { ownStatus } from '../status/cluster-status.ts';
import { applyDefaults, readFormerDefaults } from '../upgrade/apply-defaults.ts';
import { applyRelease } from '../upgrade/apply-release.ts';
import { fallbackFor } from '../upgrade/fallback-release.ts';
import {
  explainReturn,
  finishedText,
  nodesWithout,
  parseLeftOut,
  refuseConversion,
} from '../upgrade/left-out.ts';
import { releaseBefore } from '../upgrade/release-before.ts';

/** Installs a release on all servers, then switches the services to it. If it does not work, all roll back. */
export async function upgradeCommand(context: Context, archive?: string): Promise<number> {
  const { machine, log } = context;
  const { rollback = false, defaults = false } = context.options;
  if (defaults) {
    if (archive === undefined && !rollback && context.options.without === undefined)
      return applyDefaults(context);
    throw usageError(
      '--defaults takes no file, and neither --rollback nor --without',
      'it is a step of its own, after all nodes have the release',
    );
  }
  if (archive !== undefined && rollback) {
    throw usageError(
      '--rollback takes no file',
      'it brings back the release before the present one',
    );
  }
  if (archive === undefined && !rollback && context.options.without !== undefined) {
    throw usageError(
      '--without needs a file or --rollback',
      'after an upgrade by package or by hand, "krillmanager upgrade" skips a node that is down',
    );
  }
  machine.requireRoot('krillmanager upgrade');
  if (archive === undefined && !rollback) return switchServices(context);
  requireRole(
    machine,
    membersOnly,
    rollback ? 'upgrade --rollback' : 'upgrade FILE',
    'install that release here, then run "krillmanager upgrade"',
  );
  const cluster = await currentCluster(machine);
  const { settings, nodes, self } = cluster;
  const without = parseLeftOut(context.options.without, { nodes, self });
  const own = await ownStatus(machine.agents);
  if (archive === undefined) {
    const answers = await statusOfAll(
      nodes.filter((ip) => !without.includes(ip)),
      machine.agents,
    );
    const releases = [...answers.values()].map(({ release }) => release);
    const to = releaseBefore(own, releases, settings.release);
    if (to === null) {
      throw new UserError('this server has no earlier release', {
        hint: 'run "krillmanager upgrade FILE" with the archive of the release that you want',
      });
    }
    const release = await machine.release(join(paths.releases, to));
    const { krillVersion, directory } = release;
    if (without.length > 0)
      refuseConversion(without, await dataVersion(context, release), krillVersion);
    const schema = await machine.schemaOf(directory);
    return install(context, {
      settings,
      wanted: { to, sha256: null, schema, without },
      krillVersion,
      before: null,
    });
  }
  return machine.withReleaseDirectory(async (work) => {
    log(`Checking ${archive} …`);
    const { file, sha256, release } = await machine.openRelease(resolve(archive), work);
    const { release: to, krillVersion } = release;
    const before = await fallbackFor({ to, without }, cluster, own, machine);
    const schema = await machine.schemaOf(release.directory);
    const written = await dataVersion(context, release);
    refuseConversion(without, written, krillVersion);
    await tryOtherKrill(context, release, written);
    return install(context, {
      settings,
      wanted: { to, sha256, file, schema, without },
      krillVersion,
      before,
    });
  });
}

/** `upgrade` without a file: switches the services of all nodes to the installed release, also after apt. */
async function switchServices(context: Context): Promise<number> {
  const { machine, print } = context;
  const installed = await machine.release();
  const { release, krillVersion } = installed;
  const own = await ownStatus(machine.agents).catch(() => null);
  // If "upgrade FILE" has installed this release, it has already tried the new Krill, asked, and made a backup.
  const isFromUpgradeFile = own?.installation?.change?.to === release;
  const current = isFromUpgradeFile ? null : await dataVersion(context, installed);
  await tryOtherKrill(context, installed, current);
  const changesKrill = current !== null && current !== krillVersion;
  return changeCluster(context, {
    name: 'upgrade',
    scope: changesKrill ? afterBackup(everything) : everything,
    mirrorScope: mirrorOnly,
    desired: () => currentCluster(machine),
    confirm: () => confirmKrill(context, current ?? krillVersion, krillVersion),
    finish: async (desired, steps) => {
      const leftOut = await nodesWithout(desired, context);
      const { remote } = desired.settings.backup;
      for (const line of await refuseNewCleartext(remote, remote, machine.offSite))
        context.log(`! ${line}`);
      // `upgrade FILE` runs this command without a way to answer, so it only names the last step.
      const formerDefaults = await readFormerDefaults(desired.settings, machine);
      const lastStep = formerDefaultsFault(formerDefaults);
      print(
        {
          event: 'finished',
          ok: true,
          steps,
          release,
          ...(leftOut.length > 0 && { leftOut }),
          ...(lastStep && { formerDefaults }),
        },
        `${finishedText(release, leftOut)}${lastStep ? `One step is left: ${describeFault(lastStep)}.\n` : ''}`,
      );
    },
  });
}

interface Upgrade {
  readonly settings: ClusterSettings;
  readonly wanted: Omit<WantedRelease, 'id'>;
  readonly krillVersion: string;
  /** The release that comes back by itself if this one does not work. */
  readonly before: string | null;
}

async function install(context: Context, upgrade: Upgrade): Promise<number> {
  const { machine, options, log } = context;
  const { settings, wanted, before } = upgrade;
  const { json = false } = options;
  if (options.dryRun) {
    await installEverywhere(context, wanted);
    if (!json) log('Then the services follow, one server after the other, and Krill last.');
    return exitCodes.ok;
  }
  const changeTo = async (release: Upgrade['wanted']): Promise<void> => {
    await installEverywhere(context, release);
    await applyRelease(machine.installed, json).catch(async (error: unknown) => {
      throw (await explainReturn(release, settings.nodes, context)) ?? error;
    });
  };
  const current = (await machine.release()).krillVersion;
  await confirmKrill(context, current, upgrade.krillVersion);
  try {
    await changeTo(wanted);
    return exitCodes.ok;
  } catch (error) {
    if (!(error instanceof UnfitRelease) || before === null || before === wanted.to) throw error;
    const written = upgrade.krillVersion === current ? current : await machine.krillData.version();
    if (written !== current) throw noRollbackError(error, wanted.to, settings);
    log(`✗ ${messageOf(error)}\nRolling back to release ${before} …`);
    await changeTo({ to: before, sha256: null, without: wanted.without });
    throw new UserError(`release ${wanted.to} does not work here: ${messageOf(error)}`, {
      hint: `all servers have release ${before} again; ${error.hint ?? 'see "krillmanager logs agent"'}`,
      cause: error,
    });
  }
}

const noRollbackError = (cause: Error, release: string, { backup }: ClusterSettings): UserError =>
  new UserError(
    `release ${release} does not work here: ${cause.message}. Its Krill has converted the data, so there is no automatic rollback`,
    {
      hint: `remove the cause and run the command again. Or run "krillmanager upgrade --rollback", and restore the backup from before the upgrade, in ${backup.directory}`,
      cause,
    },
  );

/**
 * The version of the Krill that wrote the data; null if there is none.
 * @throws UserError if it cannot be read, unless the services have this Krill already
 */
async function dataVersion(
  { machine }: Context,
  { krillVersion }: InstalledRelease,
): Promise<string | null> {
  if (machine.role === 'mirror') return null;
  return machine.krillData.version().catch(async (cause: unknown) => {
    const { release } = await loadSettings(machine.local);
    const running = await machine.release(join(paths.releases, release)).catch(() => null);
    if (running?.krillVersion === krillVersion) return null;
    throw new UserError(
      `Krill ${krillVersion} cannot be tried, because Krill's data cannot be read: ${messageOf(cause)}`,
      { hint: 'nothing was changed; see "krillmanager status"', cause },
    );
  });
}

/**
 * @param current the version of the Krill that wrote the data
 * @throws UserError if another version of Krill does not work with a copy of the data
 */
async function tryOtherKrill(
  { machine, log }: Context,
  release: InstalledRelease,
  current: string | null,
): Promise<void> {
  const { krillVersion, directory } = release;
  if (current === null || current === krillVersion) return;
  log(`Trying Krill ${krillVersion} on a copy of the data …`);
  const failure = await machine.tryKrillOf(directory);
  if (failure === null) return;
  throw new UserError(`Krill ${krillVersion} has failed its trial, at ${failure}`, {
    hint: `nothing was changed, and the data stays that of Krill ${current}; see ${whichKrillPage}`,
  });
}

/** Krill may change its data, so that an earlier version cannot read it. */
async function confirmKrill({ confirm }: Context, current: string, krillVersion: string) {
  if (krillVersion === current) return;
  const warnings = [
    `Krill ${current} becomes ${krillVersion}`,
    'an earlier Krill may not read the data of a later one: for a rollback, you may need a backup',
  ];
  await confirm({ what: 'Another version of Krill', warnings, word: 'upgrade' });
}

function installEverywhere(context: Context, wanted: Upgrade['wanted']): Promise<number> {
  const { machine } = context;
  return changeCluster(context, {
    name: 'upgrade',
    scope: releaseOnly({ ...wanted, id: randomUUID() }),
    desired: () => currentCluster(machine),
    // The services follow next, and print the result.
    finish: () => undefined,
  });
}
