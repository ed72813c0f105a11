import { type HostFiles, paths, rootOnly } from '@krillmanager/core';
import type { Desired } from '@krillmanager/plan';
import { secretsFile } from '@krillmanager/restore/bring-settings';
import { saveConfiguration } from '../configuration/draft.ts';

/** The operator's files get the settings of a krill.conf. A server without a configuration gets none. */
export async function saveBroughtSettings(
  local: HostFiles,
  { configuration, krillSecrets }: Pick<Desired, 'configuration' | 'krillSecrets'>,
): Promise<void> {
  const name = paths.configuration;
  if (krillSecrets) await local.write(secretsFile, krillSecrets.reveal(), rootOnly);
  if (configuration && (await local.read(name)) !== null)
    await saveConfiguration(local, { name, text: configuration.reveal() });
}
