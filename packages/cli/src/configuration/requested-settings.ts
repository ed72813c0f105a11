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
 * The settings that the configuration asks for. Without a file, a formed cluster keeps its
 * settings, except for those that the environment or the command line changes.
 * @param listed all nodes, if the command line names them
 */
export async function requestedSettings(
  { machine, options }: Context,
  current: ClusterSettings | null,
  listed: readonly Ip[] | null,
  draft?: Draft,
) {
  const source = await readConfiguration(options, {
    ...surroundingsOf(machine),
    currentSettings: async () => current,
    ...(listed && { nodes: listed }),
    ...(draft && { draft }),
  });
  if (source === null) throw noConfiguration();
  const { configuration, text, ownName } = source;
  if (ownName !== undefined && !options.yes && !options.dryRun) throw unconfirmedName(ownName);
  if (configuration.publication.mode === 'caching') throw noClusterCaches();
  const services = serviceSettings(configuration);
  // The volume has the certificate and its key, while the original files may lie on another node.
  // The pair is read again if the domains changed, because it may not be valid for them.
  const applied = draft?.applied;
  const keepsTls =
    (text === null || applied !== undefined) &&
    current !== null &&
    isSameJson(configuration.tls, current.tls) &&
    isSameJson(services.domains, current.domains);
  const hasToken =
    applied !== undefined && applied.krill.adminTokenFile === configuration.krill.adminTokenFile;
  const draftFiles = draft?.files ?? new Map();
  const givenFiles = await readGivenFiles(configuration, {
    pair: !keepsTls,
    token: !hasToken,
    draftFiles,
  });
  const reader = { ...machine, readSecretFile: withDraftFiles(draftFiles, machine.readSecretFile) };
  const { isNew, ...secrets } = await readKrillSecrets(services.krill, current?.krill, reader);
  // Krill reads its token and its secrets only at its start.
  const restarts =
    current && (isNew || (await getsOtherToken(givenFiles.adminToken, machine)))
      ? withRestarted(current, ['krill']).restarts
      : current?.restarts;
  return {
    services: keepsTls ? { ...services, tls: current.tls } : services,
    given: { ...givenFiles, ...secrets },
    restarts,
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

/** Also true if an initialised Krill has lost its token, because `init` creates a new one. */
export async function getsOtherToken(
  givenFiles: Secret | undefined,
  { files }: Pick<Machine, 'files'>,
): Promise<boolean> {
  try {
    const inUse = (await files.read(onVolume.krillToken))?.trim();
    if (!inUse) return (await files.read(onVolume.krillSentinel)) !== null;
    return givenFiles !== undefined && inUse !== givenFiles.reveal();
  } catch {
    return false;
  }
}
