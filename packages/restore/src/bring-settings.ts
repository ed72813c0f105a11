import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { OpenedBackup } from '@krillmanager/backup/archive/open-backup';
import {
  type ClusterSettings,
  canonicalJson,
  onVolume,
  printable,
  Secret,
  UserError,
  usageError,
  type VolumeFiles,
  withStoredUsers,
} from '@krillmanager/core';
import { orWhenMissing, readGivenFile, readText } from '@krillmanager/host';
import { type KrillConf, readKrillConf } from '@krillmanager/krill-data';
import { operatorKeys, readStoredUsers, usersAsToml } from '@krillmanager/trial/applied-logins';
import { refuseNewRisks } from '@krillmanager/trial/refuse-risks';
import { appliedSecrets } from '@krillmanager/trial/settings-risks';
import type { RestorePorts } from './ports.ts';

export const secretsFile = '/etc/krillmanager/krill-secrets.toml';

/**
 * Reads the krill.conf of a Krill that is migrated, and writes its admin token among the unpacked backup's secrets.
 * @param namedFile the file that the operator has named
 */
export async function openKrillConf(
  backup: OpenedBackup,
  namedFile?: string,
): Promise<KrillConf | null> {
  const file = namedFile ?? backup.krillConf;
  if (file === null) return null;
  const conf = readKrillConf(await readGivenFile('--krill-conf', file), namedFile ?? 'krill.conf');
  if (conf.token === null) return conf;
  await mkdir(join(backup.secrets, onVolume.krillGuard), { recursive: true });
  await writeFile(join(backup.secrets, onVolume.krillToken), conf.token, { mode: 0o600 });
  return conf;
}

/** The keys of the section `krill`, with those of a krill.conf. */
export function withKrillConf<T extends ClusterSettings['krill']>(
  krill: T,
  conf: KrillConf | null,
): T {
  if (conf === null) return krill;
  const settings = { ...krill.settings, ...conf.settings };
  const files = [...new Set([...(krill.files ?? []), ...conf.files])];
  return {
    ...krill,
    ...(Object.keys(settings).length > 0 && { settings }),
    ...(files.length > 0 && { files }),
    ...(conf.secrets !== null && { secretsFile }),
    ...(conf.isBgpOff && { bgp: false }),
  };
}

export function describeKrillConf(conf: KrillConf | null): readonly string[] {
  if (conf === null) return [];
  const names = [...(conf.token === null ? [] : ['admin_token']), ...Object.keys(conf.settings)];
  return [
    ...(names.length > 0 ? [`of krill.conf, these come along: ${names.join(', ')}`] : []),
    ...(conf.secrets === null ? [] : [`its secrets go to ${secretsFile}, as krill.secretsFile`]),
    ...(conf.isBgpOff ? ['the comparison with BGP stays off, as krill.bgp: false'] : []),
    ...[...conf.translated].map(
      ([user, role]) => `the user ${user} gets the role ${role} instead of inc_cas`,
    ),
    ...conf.left.map(([key, why]) => `${key} does not come along: ${why}`),
  ].map(printable);
}

/** A cluster keeps its own settings, so the logins, signers and access lists of another one do not apply. */
export function describeLeftBehind(
  former: ClusterSettings,
  current: ClusterSettings,
): readonly string[] {
  const protectionsOf = ({ access, krill }: ClusterSettings) =>
    new Map([
      ...Object.entries(access).map(
        ([key, list]) => [`access.${key}`, canonicalJson(list)] as const,
      ),
      ...Object.entries(krill.settings ?? {})
        .filter(([key]) => /^auth_|signers?$/.test(key))
        .map(([key, value]) => [`krill.settings.${key}`, canonicalJson(value)] as const),
    ]);
  const applied = protectionsOf(current);
  const keys = [...protectionsOf(former)]
    .filter(([key, value]) => applied.get(key) !== value)
    .map(([key]) => key);
  if (keys.length === 0) return [];
  return [
    printable(
      `this cluster keeps its own ${keys.join(', ')}. The backup has other values, in volume/${onVolume.configuration}`,
    ),
  ];
}

/** The cluster has only one file of secrets. To replace it would take the secret from a current signer or login. */
async function refuseOtherSecrets(conf: KrillConf, { krill }: ClusterSettings, files: VolumeFiles) {
  if (conf.secrets === null || krill.secretsFile === undefined) return;
  const copy = await files.read(onVolume.krillSecrets);
  // An interrupted restore has published the settings, but not yet their secrets.
  if (copy === conf.secrets || (copy === null && krill.secretsFile === secretsFile)) return;
  throw new UserError(
    `krill.conf has secrets, and the cluster has others in ${krill.secretsFile}`,
    {
      hint: 'nothing was changed; move the hashes, PINs and secrets of krill.conf to that file, run "krillmanager init", and name the shorter krill.conf with --krill-conf',
    },
  );
}

/**
 * Checks the users of a krill.conf, and lets a real Krill read its keys. It changes nothing.
 * @param settings with those of `conf`
 * @param current null before there is a cluster
 * @throws UserError
 */
export async function checkKrillConf(
  conf: KrillConf,
  settings: ClusterSettings,
  current: ClusterSettings | null,
  { files, tryKrillOffline }: Pick<RestorePorts, 'files' | 'tryKrillOffline'>,
): Promise<void> {
  if (current !== null) await refuseOtherSecrets(conf, current, files);
  if (Object.keys(conf.settings).length === 0) return;
  const secrets = conf.secrets ?? (await appliedSecrets(settings, files)) ?? '';
  await refuseNewRisks({ settings, krillSecrets: new Secret(secrets) }, current, files);
  const refusal = await tryKrillOffline(settings, secrets);
  if (refusal === null) return;
  throw usageError(
    `Krill does not work with this krill.conf: ${refusal}`,
    'nothing was changed; correct or remove that key in a copy of the file, and name the copy with --krill-conf',
  );
}

/**
 * Lets a real Krill read the users that a backup brings. It may lack their roles.
 * @param secrets the text of `krill.secretsFile`
 * @throws UserError
 */
export async function checkUsers(
  backup: OpenedBackup,
  settings: ClusterSettings,
  secrets: string,
  { tryKrillOffline }: Pick<RestorePorts, 'tryKrillOffline'>,
): Promise<void> {
  const read = (path: string) => orWhenMissing(null, readText(join(backup.secrets, path)));
  const keys = operatorKeys(settings, secrets);
  const keysWithUsers = withStoredUsers(keys, await readStoredUsers({ read }));
  if (keysWithUsers === keys) return;
  const { settings: _, ...krill } = settings.krill;
  const refusal = await tryKrillOffline({ ...settings, krill }, usersAsToml(keysWithUsers));
  if (refusal === null) return;
  throw new UserError(`Krill cannot have the users of this backup: ${refusal}`, {
    hint: 'nothing was changed; see docs/logins.md',
  });
}
