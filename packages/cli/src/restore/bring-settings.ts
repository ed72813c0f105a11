import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type ClusterSettings,
  canonicalJson,
  configurationText,
  onVolume,
  parseConfiguration,
  paths,
  rootOnly,
  Secret,
  UserError,
  type VolumeFiles,
} from '@krillmanager/core';
import { readGivenFile } from '@krillmanager/host';
import { type KrillConf, type OpenedBackup, readKrillConf } from '@krillmanager/krill-data';
import { readAppliedText } from '../configuration/applied-text.ts';
import { saveConfiguration } from '../configuration/draft.ts';
import { initMaster } from '../init/init-master.ts';
import type { Context } from '../run/context.ts';

const secretsFile = '/etc/krillmanager/krill-secrets.toml';

/**
 * Reads the krill.conf of a Krill that moves in. Its token joins the secrets that the data brings.
 * @param given the file that the operator has named
 */
export async function openKrillConf(
  backup: OpenedBackup,
  given?: string,
): Promise<KrillConf | null> {
  const file = given ?? backup.krillConf;
  if (file === null) return null;
  const conf = readKrillConf(await readGivenFile('--krill-conf', file), given ?? 'krill.conf');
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
  };
}

export function describeKrillConf(conf: KrillConf | null): readonly string[] {
  if (conf === null) return [];
  const taken = [...(conf.token === null ? [] : ['admin_token']), ...Object.keys(conf.settings)];
  return [
    ...(taken.length > 0 ? [`of krill.conf, these come along: ${taken.join(', ')}`] : []),
    ...(conf.secrets === null ? [] : [`its secrets go to ${secretsFile}, as krill.secretsFile`]),
    ...conf.left.map(([key, why]) => `${key} does not come along: ${why}`),
  ];
}

/** The cluster has one file of secrets. A signer or a login would lose its own. */
export async function refuseOtherSecrets(
  conf: KrillConf | null,
  { krill }: ClusterSettings,
  files: VolumeFiles,
) {
  if (conf === null || conf.secrets === null || krill.secretsFile === undefined) return;
  if ((await files.read(onVolume.krillSecrets)) === conf.secrets) return;
  throw new UserError(
    `krill.conf has secrets, and the cluster has others in ${krill.secretsFile}`,
    {
      hint: 'nothing was changed; move the hashes, PINs and secrets of krill.conf to that file, run "krillmanager init", and name the shorter krill.conf with --krill-conf',
    },
  );
}

/** Applies them as `edit` does, so that the next `init` keeps them. */
export async function bringSettings(context: Context, present: ClusterSettings, conf: KrillConf) {
  const { machine } = context;
  const isSame = canonicalJson(withKrillConf(present.krill, conf)) === canonicalJson(present.krill);
  if (isSame && conf.secrets === null) return;
  const name = paths.configuration;
  const before = await readAppliedText(present, machine);
  const applied = parseConfiguration({ file: { name, text: before } });
  const defaults = { ...applied, krill: withKrillConf(applied.krill, conf) };
  const text = configurationText(parseConfiguration({ file: null, defaults }), before);
  const accept = async (): Promise<void> => {
    if (conf.secrets !== null) await machine.local.write(secretsFile, conf.secrets, rootOnly);
    if ((await machine.local.read(name)) !== null)
      await saveConfiguration(machine.local, { name, text });
  };
  const secrets = conf.secrets !== null && { krillSecrets: new Secret(conf.secrets) };
  await initMaster(context, { name, text, applied, accept, isSilent: true, ...secrets });
}
