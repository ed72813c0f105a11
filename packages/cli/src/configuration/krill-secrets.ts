import { type KrillSettings, onVolume, Secret } from '@krillmanager/core';
import { errorCode } from '@krillmanager/host';
import { parseKrillSecrets } from '@krillmanager/krill-data/krill-secrets';
import type { CommandMachine } from '../run/machine.ts';

/**
 * Reads `krill.secretsFile`. The file may lie on another server, because the volume has its copy.
 * @param current the applied settings
 * @returns the file's secrets if it is on this server, and whether they differ from the volume's copy
 * @throws UserError (usage)
 */
export async function readKrillSecrets(
  { secretsFile: file }: KrillSettings,
  current: KrillSettings | undefined,
  { files, readSecretFile }: Pick<CommandMachine, 'files' | 'readSecretFile'>,
): Promise<{ readonly krillSecrets?: Secret; readonly isNew: boolean }> {
  if (file === undefined) return { isNew: false };
  const storedText = current && (await files.read(onVolume.krillSecrets).catch(() => undefined));
  const text = await readSecretFile('krill.secretsFile', file).catch((error: Error) => {
    const isElsewhere = errorCode(error.cause) === 'ENOENT' && current?.secretsFile === file;
    if (isElsewhere && storedText !== null) return null;
    throw error;
  });
  if (text === null) return { isNew: false };
  parseKrillSecrets(text, file);
  return { krillSecrets: new Secret(text), isNew: text !== storedText };
}
