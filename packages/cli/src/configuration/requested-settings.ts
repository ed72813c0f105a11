import {
  type ClusterSettings,
  exitCodes,
  type Ip,
  isSameJson,
  onVolume,
  paths,
  type Secret,
  serviceSettings,
  UserError,
  usageError,
  withRestarted,
} from '@krillmanager/core';
import type { Machine } from '@krillmanager/machine/machine';
import type { Context } from '../run/context.ts';
import type { Draft } from './draft.ts';
import { readGivenFiles, withDraftFiles } from './given-files.ts';
import { readKrillSecrets } from './krill-secrets.ts';
import { noConfiguration, readConfiguration, surroundingsOf } from './read-configuration.ts';

/**
 * The settings that `init` has to apply, from the configuration and the files that it names. Without a configuration
 * file, a formed cluster keeps its `current` settings, except for those that the environment or an option changes.
 * @param listedNodes all nodes, if the command line names them
 * @param draft a text that replaces the configuration file: the wizard's, or an edit of the cluster's configuration
 */
export async function requestedSettings(
  { machine, options }: Context,
  current: ClusterSettings | null,
  listedNodes: readonly Ip[] | null,
  draft?: Draft,
) {
  const source = await readConfiguration(options, {
    ...surroundingsOf(machine),
    currentSettings: async () => current,
    ...(listedNodes && { nodes: listedNodes }),
    ...(draft && { draft }),
  });
  if (source === null) throw noConfiguration();
  const { configuration, text, ownName } = source;
  if (ownName !== undefined && !options.yes && !options.dryRun) throw unconfirmedName(ownName);
  if (configuration.publication.mode === 'caching') throw noClusterCaches();
  const services = serviceSettings(configuration);
  const original = draft?.applied; // Only for an edit: the configuration before it.
  // For an edit, or without a file, the named files may lie on another node. So the volume's certificate and admin
  // token stay, unless their settings change. Other domains count too, because the certificate may not cover them.
  const keepsTls =
    (text === null || original !== undefined) &&
    current !== null &&
    isSameJson(configuration.tls, current.tls) &&
    isSameJson(services.domains, current.domains);
  const keepsToken =
    original !== undefined && original.krill.adminTokenFile === configuration.krill.adminTokenFile;
  const draftFiles = draft?.files ?? new Map();
  const givenFiles = await readGivenFiles(configuration, {
    pair: !keepsTls,
    token: !keepsToken,
    draftFiles,
  });
  const reader = { ...machine, readSecretFile: withDraftFiles(draftFiles, machine.readSecretFile) };
  const secretsFile = await readKrillSecrets(services.krill, current?.krill, reader);
  const { isNew: hasNewSecrets, ...secrets } = secretsFile;
  // Krill reads its token and its secrets only at its start. Raising a service's counter in the settings restarts it.
  const restartCounters =
    current && (hasNewSecrets || (await getsOtherToken(givenFiles.adminToken, machine)))
      ? withRestarted(current, ['krill']).restarts
      : current?.restarts;
  return {
    services: keepsTls ? { ...services, tls: current.tls } : services,
    given: { ...givenFiles, ...secrets },
    restarts: restartCounters,
    text,
    nodes: configuration.nodes ?? null,
  };
}

const unconfirmedName = (name: string): UserError =>
  new UserError(
    `there is no configuration, and this server's name ${name} would become the permanent domain of Krill's repository`,
    {
      hint: `nothing was changed; set domains in ${paths.configuration}, or run the command on a terminal to be asked, or add --yes to take this name`,
      exitCode: exitCodes.notConfirmed,
    },
  );

const noClusterCaches = (): UserError =>
  usageError(
    'publication.mode is caching, which is for one server without a cluster',
    'print its NGINX configuration with "krillmanager config nginx" (docs/caching.md), or set publication.mode: files',
  );

/** Whether Krill's admin token will change: another is given, or `init` replaces one that an initialised Krill lost. */
export async function getsOtherToken(
  givenToken: Secret | undefined,
  { files }: Pick<Machine, 'files'>,
): Promise<boolean> {
  try {
    const inUse = (await files.read(onVolume.krillToken))?.trim();
    if (!inUse) return (await files.read(onVolume.krillSentinel)) !== null;
    return givenToken !== undefined && inUse !== givenToken.reveal();
  } catch {
    return false;
  }
}
