import { realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { refuseNewCleartext } from '@krillmanager/backup/retention/cleartext-remote';
import {
  allOrFaults,
  type Configuration,
  cachingView,
  comparesWithBgp,
  configurationJsonSchema,
  configurationYaml,
  defaultsVersion,
  exitCodes,
  hasIndependentPublishers,
  healsFast,
  holdDelayMinutes,
  holdPassesRenewals,
  holdsEmptiedCas,
  limitsUnsentData,
  removesRefusedObjects,
  serviceSettings,
  shutsOutDegraded,
  staysCurrent,
  waitForKrillSeconds,
} from '@krillmanager/core';
import { templateRenderer } from '@krillmanager/host';
import { refuseNewRisks } from '@krillmanager/trial/refuse-risks';
import { currentSettings, refusePermanentChanges } from '../configuration/current-settings.ts';
import { readGivenFiles } from '../configuration/given-files.ts';
import { readKrillSecrets } from '../configuration/krill-secrets.ts';
import {
  type FoundConfiguration,
  noConfiguration,
  readConfiguration,
  surroundingsOf,
} from '../configuration/read-configuration.ts';
import { requireOneFamily, requireQuorum } from '../init/parse-options.ts';
import type { Context } from '../run/context.ts';

/** Shows the values in effect. Without a file, they are the settings of the cluster. */
export async function configShow(context: Context): Promise<number> {
  const { configuration: parsedConfiguration } = await requireConfiguration(context);
  const cluster = await readAppliedSettings(context);
  const { defaultsVersion: version = 1 } = cluster ?? { defaultsVersion };
  const settings = { ...parsedConfiguration, defaultsVersion: version };
  const bgp = comparesWithBgp(settings);
  const maxDelayMinutes = holdDelayMinutes(settings);
  const passRenewals = holdPassesRenewals(settings);
  const removeRefusedObjects = removesRefusedObjects(settings);
  // The defaults of these keys depend on the cluster, whose settings only root can read.
  const configuration = context.machine.isRoot
    ? {
        ...parsedConfiguration,
        storage: {
          ...parsedConfiguration.storage,
          fastHeal: healsFast(settings),
          shutOutDegraded: shutsOutDegraded(settings),
        },
        serving: {
          stayCurrent: staysCurrent(settings),
          limitUnsentData: limitsUnsentData(settings),
          waitForKrillSeconds: waitForKrillSeconds(settings),
        },
        krill: { ...parsedConfiguration.krill, bgp, removeRefusedObjects },
        hold: {
          ...parsedConfiguration.hold,
          emptiedCas: holdsEmptiedCas(settings),
          maxDelayMinutes,
          passRenewals,
        },
        publishers: {
          ...parsedConfiguration.publishers,
          independent: hasIndependentPublishers(settings),
        },
      }
    : parsedConfiguration;
  context.print(configuration, configurationYaml(configuration));
  return exitCodes.ok;
}

/** Checks the file and the files it names; changes nothing. */
export async function configCheck(context: Context): Promise<number> {
  const { configuration } = await requireConfiguration(context);
  const files = readGivenFiles(configuration);
  const risks = checkOwnSettings(configuration, context);
  const uploads = checkBackupRemote(configuration, context);
  await allOrFaults<unknown>([
    checkNodes(configuration),
    checkAgainstCluster(configuration, context),
    files,
    risks,
    uploads,
  ]);
  const warnings = [
    ...((await files).certificate?.warnings ?? []),
    ...(await risks),
    ...(await uploads),
  ];
  const isFine = warnings.length === 0;
  const lines = warnings.map((warning) => `  ! ${warning}\n`).join('');
  const text = `The configuration is valid${isFine ? '.' : ', but check this:'}\n${lines}`;
  context.print({ valid: true, ...(!isFine && { warnings }) }, text);
  return exitCodes.ok;
}

async function checkOwnSettings(configuration: Configuration, context: Context) {
  const { machine } = context;
  const cluster = await readAppliedSettings(context);
  const { krillSecrets } = await readKrillSecrets(configuration.krill, cluster?.krill, machine);
  const settings = serviceSettings(configuration);
  return refuseNewRisks({ settings, krillSecrets }, cluster, machine.files);
}

/** Refuses a new backup remote without encryption. Only root can read rclone.conf, so others skip this check. */
async function checkBackupRemote({ backup }: Configuration, context: Context) {
  if (!context.machine.isRoot) return [];
  const cluster = await readAppliedSettings(context);
  return refuseNewCleartext(backup.remote, cluster?.backup.remote, context.machine.offSite);
}

/** The same checks as in `init`, where --slave-ips may give another list. */
async function checkNodes({ nodes, storage, publication }: Configuration): Promise<void> {
  if (nodes === undefined || publication.mode === 'caching') return;
  requireOneFamily(nodes);
  requireQuorum(nodes, storage);
}

/** Only root can read the settings of this server's cluster. */
async function checkAgainstCluster(
  configuration: Configuration,
  { machine }: Context,
): Promise<void> {
  if (!machine.isRoot || configuration.publication.mode === 'caching') return;
  await refusePermanentChanges(serviceSettings(configuration), machine);
}

/** Prints the configuration for NGINX as a cache in front of another publication server. */
export async function configNginx(context: Context): Promise<number> {
  const { local, stdout } = context.machine;
  const view = cachingView((await requireConfiguration(context)).configuration, {
    hosts: (await local.read('/etc/hosts')) ?? '',
    resolvConf: (await local.read('/etc/resolv.conf')) ?? '',
  });
  stdout.write(templateRenderer(await ownTemplates())('nginx-caching.conf', view));
  return exitCodes.ok;
}

/** Beside the executable, so that a release that is not installed works too. */
const ownTemplates = async (): Promise<string> =>
  join(dirname(await realpath(process.execPath)), 'templates');

export async function configSchema(context: Context): Promise<number> {
  context.machine.stdout.write(`${JSON.stringify(configurationJsonSchema(), null, 2)}\n`);
  return exitCodes.ok;
}

/** Only root can read the settings of this server's cluster. */
const readAppliedSettings = async ({ machine }: Context) =>
  machine.isRoot ? (await currentSettings(machine)).settings : null;

async function requireConfiguration(context: Context): Promise<FoundConfiguration> {
  const result = await readConfiguration(context.options, {
    ...surroundingsOf(context.machine),
    currentSettings: () => readAppliedSettings(context),
  });
  if (result === null) throw noConfiguration();
  return result;
}
