import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import { httpAgents, installedRelease, type Machine, openMachine } from '@krillmanager/agent';
import {
  type ClusterSettings,
  everything,
  giveTime,
  type Ip,
  messageOf,
  onVolume,
  type Ports,
  paths,
  releaseOnly,
  rootOnly,
  statusOfAll,
  UnfitRelease,
  UserError,
  usageError,
  type WantedRelease,
} from '@krillmanager/core';
import { copyDurably, requireRoot } from '@krillmanager/host';
import { confirm } from '../confirm.ts';
import type { Options } from '../given-options.ts';
import { changeCluster, refuse } from '../init/apply-plan.ts';
import { print, say } from '../render/write-text.ts';
import { ownStatus } from '../status/cluster-status.ts';
import { letServicesFollow } from '../upgrade/let-services-follow.ts';
import { openRelease } from '../upgrade/open-release.ts';
import { releaseBefore } from '../upgrade/release-before.ts';
import { withWorkDirectory } from '../work-directory.ts';
import { runningDesired } from './running.ts';

/**
 * Installs a release on all servers. Then its services follow. If it does not work, the release
 * before it comes back.
 */
export async function upgradeCommand(options: Options, given?: string): Promise<number> {
  const { rollback = false } = options;
  if (given !== undefined && rollback) {
    throw usageError(
      '--rollback takes no file',
      'it brings back the release before the present one',
    );
  }
  requireRoot('krillmanager upgrade');
  if (given === undefined && !rollback) return followRelease(options);
  const machine = openMachine();
  const { settings } = await presentCluster(machine);
  const agents = httpAgents();
  const own = await ownStatus(agents);
  const present = [...(await statusOfAll(settings.nodes, agents)).values()];
  const releases = present.map(({ release }) => release);
  if (given === undefined) {
    const to = releaseBefore(own, releases, settings.release);
    if (to === null) {
      throw new UserError('this server has no earlier release', {
        hint: 'run "krillmanager upgrade FILE" with the archive of the release that you want',
      });
    }
    const { krillVersion } = await installedRelease(join(paths.releases, to));
    return install({ settings, to, krillVersion, before: null }, options);
  }
  return withWorkDirectory(paths.state, async (work) => {
    say(`Checking ${given} …`);
    const archive = await openRelease(resolve(given), work);
    const { release: to, krillVersion } = archive.release;
    const before = settings.release === to ? releaseBefore(own, [to], to) : settings.release;
    return await install({ settings, to, krillVersion, before, archive }, options);
  });
}

/** The present cluster, with the release that is installed here. */
const presentCluster = async (machine: Machine) =>
  runningDesired(machine, (present) => present, await installedRelease());

/** The services of all nodes take the installed release, also after a package was installed. */
const followRelease = (options: Options): Promise<number> =>
  changeCluster(
    {
      name: 'upgrade',
      scope: everything,
      desired: presentCluster,
      finish: ({ release }, steps) =>
        print(
          options.json,
          { event: 'finished', ok: true, steps, release: release.release },
          `All services run with release ${release.release}.\n`,
        ),
    },
    options,
  );

interface Upgrade {
  readonly settings: ClusterSettings;
  readonly to: string;
  readonly krillVersion: string;
  /** The release that comes back by itself if this one does not work. */
  readonly before: string | null;
  /** Absent if all servers still have the release. */
  readonly archive?: { readonly file: string; readonly sha256: string };
}

async function install(upgrade: Upgrade, options: Options): Promise<number> {
  const { settings, to, before, archive } = upgrade;
  const { json = false, dryRun = false } = options;
  const follow = () => letServicesFollow({ json, stopped: settings.stopped === true });
  const wanted = { id: randomUUID(), to, sha256: archive?.sha256 ?? null };
  if (dryRun) {
    await installEverywhere(wanted, options);
    if (!json) say('Then the services follow, one server after the other, and Krill last.');
    return 0;
  }
  await confirmKrill(upgrade, options);
  try {
    await installEverywhere(wanted, options, archive?.file);
    await follow();
    return 0;
  } catch (error) {
    if (!(error instanceof UnfitRelease) || before === null || before === to) throw error;
    say(`✗ ${messageOf(error)}\nRelease ${before} comes back …`);
    await installEverywhere({ id: randomUUID(), to: before, sha256: null }, options);
    await follow();
    throw new UserError(`release ${to} does not work here: ${messageOf(error)}`, {
      hint: `all servers have release ${before} again; ${error.hint ?? 'see "krillmanager logs agent"'}`,
      cause: error,
    });
  }
}

/** Krill may change its data, so that an earlier version cannot read it. */
async function confirmKrill({ krillVersion }: Upgrade, options: Options): Promise<void> {
  const present = (await installedRelease()).krillVersion;
  if (krillVersion === present) return;
  const lost = [
    `Krill ${present} becomes ${krillVersion}`,
    'an earlier Krill may not read the data of a later one: to go back, you may need a backup',
  ];
  await confirm({ what: 'Another version of Krill', lost, word: 'upgrade' }, options);
}

/** @param file the archive, if the servers do not have the release yet */
function installEverywhere(wanted: WantedRelease, options: Options, file?: string) {
  const scope = releaseOnly(wanted);
  return changeCluster(
    {
      ...{ name: 'upgrade', scope },
      desired: presentCluster,
      before: async (desired, ports, look) => {
        await awaitAgents(desired.nodes, ports);
        const observed = await look();
        refuse(scope.check(observed, desired));
        if (file === undefined || scope.plan(observed, desired).steps.length === 0) return;
        const machine = openMachine();
        await backUp(machine, desired.settings.backup.directory);
        await putArchive(machine, file, `${wanted.sha256}.tar.gz`);
      },
      finish: (_desired, _steps, { files }) => files.remove(onVolume.releases),
    },
    options,
  );
}

/** An agent is away for a moment while it is replaced, e.g. if the last run was interrupted. */
async function awaitAgents(nodes: readonly Ip[], { agents, clock }: Ports): Promise<void> {
  const allAnswer = async (): Promise<boolean> =>
    (await statusOfAll(nodes, agents)).size === nodes.length;
  await giveTime(allAnswer, { clock, withinMs: 20_000 });
}

async function backUp({ local, backUp }: Machine, directory: string): Promise<void> {
  say(`Making a backup in ${directory} …`);
  await local.directory(directory, { mode: 0o700, uid: 0, gid: 0 });
  await backUp(directory);
}

/** Under the name of its hash, so that an interrupted copy is never used. */
async function putArchive({ files }: Machine, file: string, name: string): Promise<void> {
  if ((await files.list(onVolume.releases)).includes(name)) return;
  say('Copying the release to the volume …');
  await files.remove(onVolume.releases);
  await files.directory(onVolume.releases, { mode: 0o700, uid: 0, gid: 0 });
  await copyDurably(file, join(paths.volume, onVolume.releases, 'part'), rootOnly);
  await files.rename(`${onVolume.releases}/part`, name);
}
